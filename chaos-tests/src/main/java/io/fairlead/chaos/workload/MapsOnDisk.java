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
final class MapsOnDisk {
    private static final double WRITES = 0.1;

    private final long seed;
    private final int ballast;
    private final Map<Long, File> files = new HashMap<>();
    private final Map<Long, Integer> lives = new HashMap<>();
    private final Map<Long, Integer> statesLost = new HashMap<>();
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
     * @param ballast the number of padding bytes in each snapshot
     */
    MapsOnDisk(long seed, int ballast) {
        this.seed = seed;
        this.ballast = ballast;
    }

    void belongTo(SimCluster<?> started) {
        cluster = started;
    }

    StateMachine<MapMachine.Result> nextLife(long member) {
        if (cluster != null) {
            SimMember<?> owner = cluster.member(member);
            Integer lost = statesLost.put(member, owner.statesLost());
            if (owner.disk().files().isEmpty() || owner.statesLost() > (lost == null ? 0 : lost)) {
                files.remove(member);
            }
        }
        return new OnDisk(member, Randomness.of(seed, "map-" + member, lives.merge(member, 1, Integer::sum)));
    }

    private final class OnDisk extends MapMachine {
        private final long member;
        private final Randomness random;

        OnDisk(long member, Randomness random) {
            super(ballast);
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
            if (random.chance(WRITES)) {
                write();
            }
        }

        private void write() {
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
            write();
        }

        @Override
        public long durableIndex() {
            File written = files.get(member);
            return written == null ? 0 : written.index;
        }
    }
}
