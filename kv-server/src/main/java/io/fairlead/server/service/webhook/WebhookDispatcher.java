package io.fairlead.server.service.webhook;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.Feature;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * The leader job that collects events and starts the senders. It never waits for a receiver. Without webhooks, it reads
 * nothing until a watch reports the first.
 *
 * <p><b>Threads:</b> the worker of the leader jobs; any for the statistics.
 */
public final class WebhookDispatcher {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final Replica replica;
    private final EventCollector collector;
    private final ReceiverClient client;
    private final Counters counters = new Counters(new LongAdder(), new LongAdder(), new LongAdder());
    private final Map<WebhookId, QueueSender> senders = new ConcurrentHashMap<>();
    private final AtomicBoolean mayHaveWebhooks = new AtomicBoolean();
    private final LeaderJobs.Job job;

    /** This member's acknowledged and failed attempts, and the events that it has dropped. */
    public record Counters(LongAdder delivered, LongAdder failed, LongAdder dropped) {}

    WebhookDispatcher(Replica replica, LeaderJobs jobs, EventCollector collector, ReceiverClient client) {
        this.replica = replica;
        this.collector = collector;
        this.client = client;
        job = jobs.every(INTERVAL, "webhooks", this::run);
        new SettingsWatch().start();
    }

    /** {@return the counts since this member started} */
    public Counters counters() {
        return counters;
    }

    /** {@return the number of webhooks that are repeating a failed event; 0 on a follower} */
    public long failing() {
        return replica.leaderTerm() == 0
                ? 0
                : senders.values().stream()
                        .filter(one -> one.isFailing && one.pending > 0)
                        .count();
    }

    /** {@return the number of queued events, as of each webhook's last attempt; 0 on a follower} */
    public long pending() {
        return replica.leaderTerm() == 0
                ? 0
                : senders.values().stream().mapToLong(one -> one.pending).sum();
    }

    private CompletionStage<?> run(JobRun run) {
        if (!replica.supports(Feature.WEBHOOKS)) {
            return completedFuture(true);
        }
        boolean mustRead = mayHaveWebhooks.getAndSet(false) || run.isFirstInTerm();
        boolean collects = senders.isEmpty()
                ? mustRead
                        && ServerReads.localOr(
                                replica,
                                true,
                                store -> WebhookRecords.hasAny(store, StoreOps.range(SystemKeys.WEBHOOK_SETTINGS)))
                : mustRead || collector.isBehind();
        CompletionStage<Void> collected = collects
                ? collector
                        .collect(run, batch -> configure(run, batch))
                        .thenAcceptAsync(this::onCollected, run.worker())
                : completedFuture(null);
        return collected.whenCompleteAsync(
                (none, failure) -> {
                    if (failure != null) {
                        mayHaveWebhooks.set(true);
                    }
                    senders.values().forEach(one -> one.poll(run));
                    for (QueueSender one : senders.values()) {
                        if (one.storeFailure != null) {
                            throw new CompletionException(Failures.unwrap(one.storeFailure));
                        }
                    }
                },
                run.worker());
    }

    private void configure(JobRun run, EventCollector.Batch batch) {
        senders.keySet()
                .retainAll(batch.hooks().stream().map(one -> one.hook().id()).collect(Collectors.toSet()));
        batch.hooks()
                .forEach(one -> senders.computeIfAbsent(
                                one.hook().id(), id -> new QueueSender(replica, client, counters, id))
                        .configure(run.term(), one.revision(), batch.hosts()));
        batch.waiting().forEach(id -> requireNonNull(senders.get(id)).onQueued());
    }

    private void onCollected(EventCollector.Batch batch) {
        batch.found()
                .steps()
                .forEach(step ->
                        requireNonNull(senders.get(step.owner().hook().id())).onQueued());
        if (batch.hasMore()) {
            job.runSoon();
        }
    }

    private final class SettingsWatch implements ChangeListener {
        private final WatchStream stream = replica.watch(Caller.SERVER, this);

        private void start() {
            stream.create(WatchSpec.of(StoreOps.range(SystemKeys.WEBHOOK_SETTINGS), 0));
        }

        @Override
        public void created(long watchId, long revision) {
            mayHaveWebhooks.set(true);
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            mayHaveWebhooks.set(true);
            job.runSoon();
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            start();
        }
    }
}
