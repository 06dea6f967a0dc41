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
 * Changes bits in a file of a member that is down, or cuts it off. The member may mend that from its peers, or refuse to
 * start; then it is replaced.
 */
final class Damage implements Nemesis {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int MAX_BITS = 8;
    /** What nobody reads would stay damaged until the next comparison, and another member may be damaged by then. */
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
            return "finds nothing to damage on " + chosen;
        }
        Path file = files.get(random.nextInt(files.size()));
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            if (random.nextInt(4) == 0) {
                bytes.setLength(random.nextLong(bytes.length()));
                return "cuts off " + chosen + "'s " + chosen.data().relativize(file);
            }
            for (int i = 0; i < 1 + random.nextInt(MAX_BITS); i++) {
                long place = random.nextLong(bytes.length());
                bytes.seek(place);
                int value = bytes.read();
                bytes.seek(place);
                bytes.write(value ^ (1 << random.nextInt(8)));
            }
            return "changes bits in " + chosen + "'s " + chosen.data().relativize(file);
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
