package com.example.ondisk;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Runs one member. Arguments: its ID, its address, and addresses of a group to join. Without those, it starts one. */
public final class Main {
    private static final long CLUSTER_ID = 1;
    private static final String USAGE = "usage: put KEY VALUE | get KEY | fill MIB | voters | leave";

    public static void main(String... args) throws Exception {
        long id = Long.parseLong(args[0]);
        String address = args[1];
        String[] existing = Arrays.copyOfRange(args, 2, args.length);
        Path directory = Path.of("data", args[0]);
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(1))
                .allowsJoining(true)
                .build();
        try (RaftNode node = RaftNode.builder()
                .clusterId(CLUSTER_ID)
                .memberId(id)
                .dataDirectory(directory)
                .transport(new NettyTransport(
                        NettyTransportConfig.builder(CLUSTER_ID, id, address).build()))
                .config(config)
                .build()) {
            RocksMap map = new RocksMap(directory);
            Membership initial = existing.length == 0 ? Membership.of().withVoter(id, address) : Membership.of();
            RaftGroup<Boolean> group = node.openGroup(initial, map);
            node.start();
            if (existing.length > 0) {
                await(group.join(existing));
            }
            System.out.println("ready");
            for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) {
                System.out.println(execute(group, map, in.nextLine().trim().split("\\s+", 3)));
            }
        }
    }

    private static Object execute(RaftGroup<Boolean> group, RocksMap map, String[] words) {
        try {
            return switch (words[0]) {
                case "put" -> await(group.propose(RocksMap.put(words[1], words[2])));
                case "get" -> get(group, map, words[1]);
                case "fill" -> fill(group, Integer.parseInt(words[1]));
                case "voters" -> group.configuration().voters();
                case "leave" -> await(group.leave().thenApply(done -> "left"));
                default -> USAGE;
            };
        } catch (CompletionException e) {
            return "failed: " + e.getCause();
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return USAGE;
        }
    }

    private static String get(RaftGroup<Boolean> group, RocksMap map, String key) {
        return await(group.read(Consistency.LINEARIZABLE, () -> map.get(key))).orElse("not found");
    }

    /** Writes random values of 64 KiB. */
    private static String fill(RaftGroup<Boolean> group, int mebibytes) {
        Random random = new Random();
        byte[] value = new byte[48 << 10];
        for (int i = 0; i < mebibytes * 16; i++) {
            random.nextBytes(value);
            await(group.propose(
                    RocksMap.put("fill-%08d".formatted(i), Base64.getEncoder().encodeToString(value))));
        }
        return "filled";
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
