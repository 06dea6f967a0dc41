package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Kills a member, and flips bits in one of its files or truncates it. The member may repair itself from its peers. If
 * it refuses to start, it is replaced.
 */
final class Damage implements Nemesis {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int MAX_BITS = 8;
    /**
     * Enables the corruption check at startup. Otherwise unread data would stay corrupt until the next periodic check,
     * when a second member may be corrupt too.
     */
    private static final Map<String, String> COMPARES = Map.of("ETCD_INITIAL_CORRUPT_CHECK", "true");

    private final List<Member> damaged = new ArrayList<>();

    @Override
    public String strike(Cluster cluster, RandomGenerator random) throws Exception {
        Member chosen =
                cluster.expendable().get(random.nextInt(cluster.expendable().size()));
        chosen.kill();
        chosen.setDamaged(true);
        damaged.add(chosen);
        List<Path> files = filesOf(chosen);
        if (files.isEmpty()) {
            return "finds no file to corrupt on " + chosen;
        }
        Path file = files.get(random.nextInt(files.size()));
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            if (random.nextInt(4) == 0) {
                bytes.setLength(random.nextLong(bytes.length()));
                return "truncates " + chosen + "'s " + chosen.data().relativize(file);
            }
            for (int i = 0; i < 1 + random.nextInt(MAX_BITS); i++) {
                long place = random.nextLong(bytes.length());
                bytes.seek(place);
                int value = bytes.read();
                bytes.seek(place);
                bytes.write(value ^ (1 << random.nextInt(8)));
            }
            return "flips bits in " + chosen + "'s " + chosen.data().relativize(file);
        }
    }

    private static List<Path> filesOf(Member member) throws IOException {
        try (Stream<Path> all = Files.walk(member.data())) {
            return all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
    }

    @Override
    public boolean needsMajority() {
        return true;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : damaged) {
            member.hasEnvironment(COMPARES);
            member.start();
            member.setDamaged(false);
            Condition isDecided = () -> member.isServing() || !member.isRunning();
            if (!isDecided.holdsWithin(PATIENCE) || !member.isRunning()) {
                Replacement.replace(cluster, member);
            }
        }
        damaged.clear();
    }
}
