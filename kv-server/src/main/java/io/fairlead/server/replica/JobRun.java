package io.fairlead.server.replica;

import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Replica.Freshness;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** One run of a job of {@link LeaderJobs}, which belongs to one Raft term. <b>Threads:</b> any. */
public final class JobRun {
    private final Replica replica;
    private final Executor worker;
    private final JobHealth health;
    private final long term;
    private final boolean isFirstInTerm;

    JobRun(Replica replica, Executor worker, JobHealth health, long term) {
        this.replica = replica;
        this.worker = worker;
        this.health = health;
        this.term = term;
        isFirstInTerm = !health.hasSucceededIn(term);
    }

    /** The term with which to fence writes that cannot use {@link #write}. */
    public long term() {
        return term;
    }

    /** Whether no run has succeeded in this term yet, so that what the job remembers may be outdated. */
    public boolean isFirstInTerm() {
        return isFirstInTerm;
    }

    /** The worker on which all runs start. */
    public Executor worker() {
        return worker;
    }

    /** Throws if the term has ended. A long run calls this between its steps, or it is reported as stalled. */
    public void checkpoint() {
        if (!health.onProgress(term)) {
            throw RefusedException.of(KvError.LEADER_CHANGED);
        }
    }

    /** Writes as the server. The store rejects the write in another term. */
    public CompletionStage<TxnResponse> write(AtomicWriteRequest.Builder write) {
        return AtomicWrites.execute(replica, Caller.SERVER, write.setTerm(term).build());
    }

    /** Handles the pages of a range on the worker, until the term ends; see {@link PagedScan#ofServer}. */
    public CompletionStage<?> scan(
            RangeRequest.Builder range, Freshness freshness, Function<List<KeyValue>, CompletionStage<?>> handler) {
        return PagedScan.ofServer(replica, range, freshness, Optional::of)
                .forEachPage(page -> CompletableFuture.runAsync(this::checkpoint, worker)
                        .thenComposeAsync(none -> handler.apply(page.items()), worker));
    }
}
