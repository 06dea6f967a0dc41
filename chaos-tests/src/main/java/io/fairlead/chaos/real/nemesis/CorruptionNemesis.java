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
final class CorruptionNemesis implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_BITS = 8;
    /**
     * Enables the corruption check at startup. Otherwise unread data would stay corrupt until the next periodic check,
     * when a second member may be corrupt too.
     */
    private static final Map<String, String> INITIAL_CORRUPTION_CHECK = Map.of("ETCD_INITIAL_CORRUPT_CHECK", "true");

    private final List<Member> corrupted = new ArrayList<>();

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        Member chosen = cluster.membersAllowedToLoseData()
                .get(random.nextInt(cluster.membersAllowedToLoseData().size()));
        chosen.kill();
        chosen.setCorrupt(true);
        corrupted.add(chosen);
        List<Path> files = listNonEmptyDataFiles(chosen);
        if (files.isEmpty()) {
            return "finds no file to corrupt on " + chosen;
        }
        Path file = files.get(random.nextInt(files.size()));
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            if (random.nextInt(4) == 0) {
                bytes.setLength(random.nextLong(bytes.length()));
                return "truncates " + chosen + "'s " + chosen.dataDirectory().relativize(file);
            }
            for (int i = 0; i < 1 + random.nextInt(MAX_BITS); i++) {
                long offset = random.nextLong(bytes.length());
                bytes.seek(offset);
                int value = bytes.read();
                bytes.seek(offset);
                bytes.write(value ^ (1 << random.nextInt(8)));
            }
            return "flips bits in " + chosen + "'s " + chosen.dataDirectory().relativize(file);
        }
    }

    private static List<Path> listNonEmptyDataFiles(Member member) throws IOException {
        try (Stream<Path> all = Files.walk(member.dataDirectory())) {
            return all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
    }

    @Override
    public boolean needsMajorityToHeal() {
        return true;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member member : corrupted) {
            member.addEnvironment(INITIAL_CORRUPTION_CHECK);
            member.start();
            member.setCorrupt(false);
            Condition isServingOrExited = () -> member.isServing() || !member.isRunning();
            if (!isServingOrExited.awaitTrue(TIMEOUT) || !member.isRunning()) {
                ReplacementNemesis.replaceMember(cluster, member);
            }
        }
        corrupted.clear();
    }
}
