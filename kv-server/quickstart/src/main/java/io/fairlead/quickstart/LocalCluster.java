package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of three members on this machine, each in its own process. */
final class LocalCluster implements AutoCloseable {
    static final int SIZE = 3;
    private static final long POLL_NANOS = 50_000_000;
    private static final long START_SECONDS = 60;
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final Path home;
    private final Path data;
    /** The members that have been started, by number. The shutdown hook also reads it. */
    private final Map<Integer, MemberProcess> members = new ConcurrentSkipListMap<>();

    /** Thrown when the quick start cannot continue. The message states the problem and the remedy. */
    static final class ClusterException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ClusterException(String message) {
            super(message);
        }
    }

    /**
     * Creates the cluster without starting it.
     *
     * @param home the distribution's root directory
     * @param data the directory for the members' data and logs
     */
    LocalCluster(Path home, Path data) {
        this.home = home;
        this.data = data;
    }

    static int clientPort(int member) {
        return member == 1 ? 2379 : member * 10_000 + 2379;
    }

    static int peerPort(int member) {
        return clientPort(member) + 1;
    }

    static String clientUrl(int member) {
        return "http://127.0.0.1:" + clientPort(member);
    }

    static List<String> clientUrls() {
        return IntStream.rangeClosed(1, SIZE).mapToObj(LocalCluster::clientUrl).toList();
    }

    private static String peerUrl(int member) {
        return "http://127.0.0.1:" + peerPort(member);
    }

    void start() {
        for (int member = 1; member <= SIZE; member++) {
            requireFreePort(clientPort(member));
            requireFreePort(peerPort(member));
        }
        for (int member = 1; member <= SIZE; member++) {
            startMember(member);
        }
        awaitAllReady();
    }

    private static void requireFreePort(int port) {
        if (!FreePort.isFree(port)) {
            throw new ClusterException("port " + port
                    + " on 127.0.0.1 is in use: stop the program that uses it (for example another"
                    + " quickstart or etcd) and try again");
        }
    }

    void startMember(int member) {
        List<String> initialCluster = new ArrayList<>();
        for (int each = 1; each <= SIZE; each++) {
            initialCluster.add("n" + each + "=" + peerUrl(each));
        }
        String name = "n" + member;
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin/kv-server").toString()));
        command.addAll(new MemberFlags(
                        name, data.resolve(name), clientUrl(member), peerUrl(member), String.join(",", initialCluster))
                .set("--initial-cluster-token", "quickstart")
                .toArguments());
        try {
            MemberProcess process = new MemberProcess(logFileOf(member));
            process.start(new ProcessBuilder(command));
            members.put(member, process);
        } catch (IOException e) {
            throw new ClusterException("member n" + member + " cannot be started: " + e.getMessage());
        }
    }

    private Path logFileOf(int member) {
        return data.resolve("n" + member + ".log");
    }

    private MemberProcess processOf(int member) {
        return Objects.requireNonNull(members.get(member));
    }

    /** Waits until every member serves linearizable reads. */
    void awaitAllReady() {
        for (int member = 1; member <= SIZE; member++) {
            awaitReady(member);
        }
    }

    void awaitReady(int member) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        try (EtcdClient client = new EtcdClient(clientPort(member), 2000)) {
            while (true) {
                @Nullable String failure = describeExitedMember();
                if (failure != null) {
                    throw new ClusterException(failure);
                }
                try {
                    client.getPrefix("/");
                    return;
                } catch (CallException e) {
                    if (System.nanoTime() > deadline) {
                        throw new ClusterException("member n" + member + " did not respond within " + START_SECONDS
                                + " s: " + e.getMessage() + "; see " + logFileOf(member));
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
        }
    }

    /** Returns the number of the member that is the leader. */
    int findLeader() {
        for (int member = 1; member <= SIZE; member++) {
            if (processOf(member).isRunning()) {
                try (EtcdClient client = new EtcdClient(clientPort(member), 5000)) {
                    StatusResponse status = client.status();
                    if (status.getLeader() == status.getHeader().getMemberId()) {
                        return member;
                    }
                }
            }
        }
        throw new ClusterException("no member reports that it is the leader");
    }

    /** Returns the error message of a member that has exited, or null if all are running. */
    @Nullable String describeExitedMember() {
        for (Map.Entry<Integer, MemberProcess> member : members.entrySet()) {
            if (!member.getValue().isRunning()) {
                return "member n" + member.getKey() + " stopped: " + lastErrorMessage(member.getKey());
            }
        }
        return null;
    }

    private String lastErrorMessage(int member) {
        try {
            List<String> lines = Files.readAllLines(logFileOf(member));
            for (int i = lines.size() - 1; i >= 0; i--) {
                if (lines.get(i).startsWith("kv-server: ") || lines.get(i).startsWith("fairlead: ")) {
                    return lines.get(i).replaceFirst("^[a-z-]+: ", "");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "see " + logFileOf(member);
    }

    /** Kills a member's process with SIGKILL. */
    void kill(int member) {
        processOf(member).kill();
    }

    /** Stops all members cleanly. */
    @Override
    public void close() {
        MemberProcess.stopAll(
                members.values().stream().map(MemberProcess::process).toList(), STOP_TIMEOUT);
    }
}
