package io.fairlead.kv.space;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts history according to a retention policy. Only the leader proposes compactions, but followers track the
 * policy too, so that they can continue after a failover.
 *
 * <p><b>Threads:</b> runs on its own worker thread.
 */
public final class AutoCompaction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Clock clock;
    private final Retention retention;
    private final Worker worker;

    /** Starts auto-compaction immediately. */
    public AutoCompaction(RaftGroup<KvResult> group, KvStore store, Workers workers, Clock clock, Retention retention) {
        this.group = group;
        this.store = store;
        this.clock = clock;
        this.retention = retention;
        worker = workers.start("auto-compaction");
        worker.execute(this::compactIfDue);
    }

    private void compactIfDue() {
        long target = retention.sampleAndChooseCompactionRevision(clock.nanoTime(), store.currentRevision());
        if (target > Math.max(0, store.compactedRevision()) && group.status().role() == Role.LEADER) {
            proposeCompaction(target);
        }
        worker.schedule(retention.pollInterval().toNanos(), this::compactIfDue);
    }

    private void proposeCompaction(long revision) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        var unused = group.propose(KvCommand.encode(KvCommand.Kind.COMPACTION, KvCommand.Origin.NONE, request))
                .handle((result, failure) -> {
                    // An earlier proposal, or another leader, may have compacted first.
                    if (failure == null && (!result.isError() || result.error() == KvError.COMPACTED)) {
                        LOG.info("auto-compaction completed: revision={}", revision);
                    } else {
                        LOG.warn(
                                "auto-compaction failed and will be retried: revision={} cause={}",
                                revision,
                                failure == null ? result.error() : failure.toString());
                    }
                    return true;
                });
    }

    @Override
    public void close() {
        worker.close();
    }
}
