package io.fairlead.server.service.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.webhook.WebhookRecords.Stored;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills the queues. The cursor is stored only together with events, so a new leader reads the history again from the last
 * of them.
 *
 * <p><b>Threads:</b> the worker of the leader jobs.
 */
final class EventCollector {
    private static final int MAX_WRITE_BYTES = 32 << 10;
    private static final int MAX_WRITE_KEYS = 100;

    private final Replica replica;
    private final Registry registry;
    private final EventFactory factory;
    private long cursor;

    /** Shows which services went down in revisions that are compacted before they are read. Soft, because it outlives the term. */
    private SoftReference<@Nullable RegistrySnapshot> atCursor = new SoftReference<>(null);

    /**
     * What one read has found.
     *
     * @param waiting the webhooks that have queued events, for example from a write whose outcome was unknown
     * @param isResumed whether an interrupted run has queued events that the cursor has yet to release
     * @param hasMore whether it stopped before the current revision
     */
    record Batch(
            List<Stored> hooks,
            AllowedHosts hosts,
            List<WebhookId> waiting,
            EventScan.Result found,
            boolean isResumed,
            boolean hasMore) {}

    EventCollector(Replica replica, Registry registry, EventFactory factory) {
        this.replica = replica;
        this.registry = registry;
        this.factory = factory;
    }

    /** Returns whether the store has revisions that have not been read. */
    boolean isBehind() {
        RegistrySnapshot snapshot = registry.localSnapshot();
        if (cursor != replica.revision()) {
            return true;
        }
        atCursor = new SoftReference<>(snapshot);
        return false;
    }

    /** Queues the next events. {@code onRead} is called even if the store then refuses them. */
    CompletionStage<Batch> collect(JobRun run, Consumer<Batch> onRead) {
        long known = cursor;
        RegistrySnapshot before = atCursor.get();
        RegistrySnapshot now = registry.localSnapshot();
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, store -> read(store, known, before))
                .thenComposeAsync(
                        batch -> {
                            onRead.accept(batch);
                            CompletionStage<Boolean> written =
                                    batch.found.steps().isEmpty() && !batch.isResumed
                                            ? completedFuture(true)
                                            : write(run, batch.found.steps().iterator(), batch.found.through());
                            return written.thenApplyAsync(
                                    isWritten -> {
                                        if (isWritten) {
                                            cursor = batch.found.through();
                                            atCursor = batch.hasMore ? atCursor : new SoftReference<>(now);
                                        }
                                        return batch;
                                    },
                                    run.worker());
                        },
                        run.worker());
    }

    private Batch read(KvStore store, long known, @Nullable RegistrySnapshot before) {
        long revision = store.currentRevision();
        List<Stored> hooks = WebhookRecords.all(store, revision);
        long firstWanted = hooks.stream()
                .flatMap(one -> one.hook().events().values().stream())
                .reduce(revision, Math::min);
        long after = Math.max(known, Math.max(firstWanted, WebhookRecords.cursor(store)));
        EventScan.Result found =
                new EventScan(store, factory, hooks, revision).run(after, after == known ? before : null);
        boolean isResumed = hooks.stream()
                .anyMatch(one -> WebhookRecords.hasAny(store, one.hook().id().queueRange(after, found.through())));
        boolean hasCursorMoved = WebhookRecords.get(store, SystemKeys.WEBHOOK_CURSOR)
                .filter(entry -> entry.getModRevision() > known)
                .isPresent();
        List<WebhookId> waiting = hooks.stream()
                .map(one -> one.hook().id())
                .filter(id -> hasCursorMoved && WebhookRecords.hasAny(store, id.queueRange(0, after)))
                .toList();
        return new Batch(hooks, AllowedHosts.read(store), waiting, found, isResumed, found.through() < revision);
    }

    /** The last write moves the cursor, which releases the events to the senders. Returns false if a webhook has changed. */
    private static CompletionStage<Boolean> write(JobRun run, Iterator<EventScan.Step> steps, long through) {

        run.checkpoint();
        Set<Compare> compares = new LinkedHashSet<>();
        Map<String, RequestOp> writes = new TreeMap<>();
        int bytes = 0;
        while (steps.hasNext() && bytes < MAX_WRITE_BYTES && writes.size() + compares.size() < MAX_WRITE_KEYS) {
            EventScan.Step step = steps.next();
            compares.add(StoreOps.unchanged(
                    step.owner().hook().id().settingsKey(), step.owner().revision()));
            writes.putAll(step.writes());
            bytes += step.writes().values().stream()
                    .mapToInt(RequestOp::getSerializedSize)
                    .sum();
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder().addAllCompare(compares).addAllSuccess(writes.values());
        if (!steps.hasNext()) {
            txn.addSuccess(WebhookRecords.put(SystemKeys.WEBHOOK_CURSOR, through));
        }
        return run.write(AtomicWriteRequest.newBuilder().setTxn(txn))
                .thenComposeAsync(
                        response -> response.getSucceeded() && steps.hasNext()
                                ? write(run, steps, through)
                                : completedFuture(response.getSucceeded()),
                        run.worker());
    }
}
