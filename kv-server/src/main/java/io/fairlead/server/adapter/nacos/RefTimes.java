package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Provides the {@code lastRefTime} of instance lists. Clients do not notify their listeners of a list whose value is
 * lower than that of the last one, so it must never go back.
 *
 * <p>Revisions are ordered across members, unlike clocks, but start again in a wiped cluster. The first lookup of a new
 * or restored cluster therefore stores the time in microseconds, and each later revision adds 1. No cluster makes a
 * million revisions per second, so that <i>epoch</i> is above all values of the cluster before it.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class RefTimes {
    /** Added to all values, as by earlier releases, so that they are above those of a real Nacos server. */
    private static final long FIRST = 4_000_000_000_000L;

    private static final Pattern MICROS = Pattern.compile("\\d{1,18}");

    private final Replica replica;

    /** Concurrent lookups share one write. Guarded by this object. */
    private CompletableFuture<?> lastWrite = completedFuture(true);

    /**
     * The stored epoch, as read at a revision.
     *
     * @param micros 0 if it is missing, malformed or from before a restore
     * @param storedAt the revision of its key; 0 if there is none
     */
    private record Epoch(long micros, long storedAt, long revision) {
        static Epoch read(KvStore store) {
            RangeResponse found = StoreOps.read(store, StoreOps.key(SystemKeys.NACOS_EPOCH));
            KeyValue key = found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
            String text = key.getValue().toStringUtf8();
            boolean isValid = MICROS.matcher(text).matches() && key.getModRevision() > store.restoredRevision();
            return new Epoch(isValid ? Long.parseLong(text) : 0, key.getModRevision(), store.currentRevision());
        }

        /** The value that a new epoch would have. After a restore, the revision is such a time itself. */
        long nextMicros() {
            return Math.max(revision, System.currentTimeMillis() * 1000);
        }

        /** Without an epoch, which an alarm may have kept from being stored, the clock is the best substitute. */
        long refTime() {
            return FIRST + (micros == 0 ? nextMicros() : micros + revision - storedAt);
        }
    }

    RefTimes(Replica replica) {
        this.replica = replica;
    }

    /** The value for a list that has just been read. */
    CompletionStage<Long> current() {
        if (!replica.supports(Feature.NACOS_EPOCH)) {
            return completedFuture(FIRST + replica.revision()); // Members of earlier releases count this way.
        }
        return ServerReads.localShort(replica, Epoch::read)
                .thenCompose(epoch -> epoch.micros != 0 || !canWrite()
                        ? completedFuture(epoch)
                        : CallerExecutor.resume(replace(epoch))
                                .thenCompose(any -> ServerReads.localShort(replica, Epoch::read)))
                .thenApply(Epoch::refTime);
    }

    private boolean canWrite() {
        return replica.raftStatus().hasLeader() && !replica.alarms().contains(AlarmType.CORRUPT);
    }

    /** Never fails, because a lookup must also work while the store refuses writes. */
    private synchronized CompletionStage<?> replace(Epoch outdated) {
        if (lastWrite.isDone()) {
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
            write.getTxnBuilder()
                    .addCompare(StoreOps.unchanged(SystemKeys.NACOS_EPOCH, outdated.storedAt))
                    .addSuccess(StoreOps.put(
                            SystemKeys.NACOS_EPOCH, ByteString.copyFromUtf8(Long.toString(outdated.nextMicros())), 0));
            lastWrite = AtomicWrites.execute(replica, Caller.SERVER, write.build())
                    .handle((response, refusal) -> true)
                    .toCompletableFuture();
        }
        return lastWrite;
    }
}
