package io.fairlead.chaos.workload;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates map state machines that persist their content at random points and reload it after a restart. Later changes
 * are replayed from the log. A map can survive the loss of the log, but not of the whole disk.
 *
 * <p><b>Threads:</b> one.
 */
final class PersistentMapFactory {
    private static final double FLUSH_PROBABILITY = 0.1;

    private final long seed;
    private final int padding;
    private final Map<Long, File> files = new HashMap<>();
    private final Map<Long, Integer> processRuns = new HashMap<>();
    private final Map<Long, Integer> stateLossCounts = new HashMap<>();
    private @Nullable SimCluster<?> cluster;

    /** The persisted content of a map, and the log index up to which it was applied. */
    private static final class File {
        final byte[] content;
        final long index;

        File(byte[] content, long index) {
            this.content = content;
            this.index = index;
        }
    }

    /**
     * Creates the factory.
     *
     * @param padding the number of padding bytes in each snapshot
     */
    PersistentMapFactory(long seed, int padding) {
        this.seed = seed;
        this.padding = padding;
    }

    void attachTo(SimCluster<?> started) {
        cluster = started;
    }

    StateMachine<MapMachine.Result> openMachine(long member) {
        if (cluster != null) {
            SimMember<?> owner = cluster.member(member);
            Integer lost = stateLossCounts.put(member, owner.stateLossCount());
            if (owner.disk().fileSizesByPath().isEmpty() || owner.stateLossCount() > (lost == null ? 0 : lost)) {
                files.remove(member);
            }
        }
        return new PersistentMap(
                member, Randomness.of(seed, "map-" + member, processRuns.merge(member, 1, Integer::sum)));
    }

    private final class PersistentMap extends MapMachine {
        private final long member;
        private final Randomness random;

        PersistentMap(long member, Randomness random) {
            super(padding);
            this.member = member;
            this.random = random;
            File found = files.get(member);
            if (found != null) {
                try {
                    super.restore(new ByteArrayInputStream(found.content), found.index);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        @Override
        public void applyAll(List<Command> commands, Results<Result> results) {
            super.applyAll(commands, results);
            if (random.chance(FLUSH_PROBABILITY)) {
                flush();
            }
        }

        private void flush() {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try {
                snapshot().writeTo(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            files.put(member, new File(content.toByteArray(), appliedIndex()));
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            super.restore(snapshot, lastIncludedIndex);
            flush();
        }

        @Override
        public long durableIndex() {
            File written = files.get(member);
            return written == null ? 0 : written.index;
        }
    }
}
