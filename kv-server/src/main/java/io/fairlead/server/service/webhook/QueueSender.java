package io.fairlead.server.service.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.service.webhook.ReceiverClient.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the events of one webhook, one at a time. The next is sent only after the removal of the previous one is committed,
 * so a new leader repeats at most one.
 *
 * <p><b>Threads:</b> the worker of the leader jobs; any for the volatile fields.
 */
final class QueueSender {
    private static final Logger LOG = LoggerFactory.getLogger(QueueSender.class);
    private static final long MAX_PAUSE_SECONDS = 60;
    private static final long MAX_RETRY_AFTER_SECONDS = 600;

    private final Replica replica;
    private final ReceiverClient client;
    private final WebhookDispatcher.Counters counters;
    private final WebhookId id;

    private List<?> settings = List.of();
    private boolean isBusy;
    private boolean hasWork;
    private long pauseSeconds;
    private long failedNanos;

    /** Why the queue could not be read or written. Unlike a receiver's failure, this is one of the job. */
    @Nullable Throwable storeFailure;

    volatile boolean isFailing;
    volatile long pending;

    QueueSender(Replica replica, ReceiverClient client, WebhookDispatcher.Counters counters, WebhookId id) {
        this.replica = replica;
        this.client = client;
        this.counters = counters;
        this.id = id;
    }

    /** Ends the pause if anything has changed that may let the next attempt succeed. */
    void configure(long term, long revision, AllowedHosts hosts) {
        List<?> next = List.of(term, revision, hosts);
        if (!next.equals(settings)) {
            settings = next;
            pauseSeconds = 0;
            hasWork = true;
        }
    }

    void onQueued() {
        hasWork = true;
    }

    /** Starts sending if there is something to send and the pause is over. */
    void poll(JobRun run) {
        if (isBusy
                || !hasWork
                || (pauseSeconds > 0 && replica.nanoTime() - failedNanos < TimeUnit.SECONDS.toNanos(pauseSeconds))) {
            return;
        }
        isBusy = true;
        hasWork = false;
        // Linearizable, so that a deposed leader sends nothing, and no attempt starts after its host was disallowed.
        var unused = ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, store -> attempt(run, store))
                .thenCompose(stage -> stage)
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            isBusy = false;
                            storeFailure = replica.leaderTerm() == run.term() ? failure : null;
                            hasWork |= failure != null || outcome.isPresent();
                            if (failure != null) {
                                pause(0);
                            } else if (outcome.isPresent()
                                    && !outcome.get().error().isEmpty()) {
                                pause(outcome.get().retryAfterSeconds());
                            } else {
                                pauseSeconds = 0;
                                poll(run);
                            }
                        },
                        run.worker());
    }

    private void pause(long retryAfterSeconds) {
        failedNanos = replica.nanoTime();
        pauseSeconds = Math.max(
                Math.min(MAX_PAUSE_SECONDS, Math.max(1, 2 * pauseSeconds)),
                Math.min(retryAfterSeconds, MAX_RETRY_AFTER_SECONDS));
    }

    /** The result is empty if the queue is. */
    private CompletionStage<Optional<Outcome>> attempt(JobRun run, KvStore store) {
        if (replica.leaderTerm() != run.term()) {
            throw RefusedException.of(KvError.LEADER_CHANGED);
        }
        EventQueue queue = new EventQueue(store, id);
        pending = queue.size();
        isFailing = !queue.status().error().isEmpty();
        Optional<EventQueue.Head> head = queue.head();
        Optional<WebhookRecords.Stored> stored = WebhookRecords.find(store, id);
        if (stored.isEmpty() || head.isEmpty()) {
            return completedFuture(Optional.empty());
        }
        return client.send(
                        stored.get().hook(),
                        AllowedHosts.read(store),
                        head.get().event())
                .thenCompose(outcome -> {
                    (outcome.error().isEmpty() ? counters.delivered() : counters.failed()).increment();
                    return ServerReads.localLong(
                                    replica, later -> save(run, new EventQueue(later, id), head.get(), outcome.error()))
                            .thenCompose(stage -> stage)
                            .thenApply(any -> Optional.of(outcome));
                });
    }

    private CompletionStage<Void> save(JobRun run, EventQueue queue, EventQueue.Head head, String error) {
        DeliveryStatus before = queue.status();
        EventQueue.Update update =
                queue.afterAttempt(head, error, client.clock().millis());
        if (update.status().equals(before)) {
            return completedFuture(null);
        }
        return run.write(AtomicWriteRequest.newBuilder().setTxn(update.txn()).setIgnoresQuota(true))
                .thenAccept(response -> {
                    if (response.getSucceeded()) {
                        report(before, update.status());
                    }
                });
    }

    private void report(DeliveryStatus before, DeliveryStatus after) {
        isFailing = !after.error().isEmpty();
        if (isFailing && before.error().isEmpty()) {
            LOG.warn(
                    "webhook delivery failed: namespace={} webhook={} cause={}",
                    id.namespace(),
                    id.name(),
                    after.error());
        } else if (!isFailing && !before.error().isEmpty()) {
            LOG.info("webhook has recovered: namespace={} webhook={}", id.namespace(), id.name());
        }
        long dropped = after.dropped() - before.dropped();
        if (dropped > 0) {
            counters.dropped().add(dropped);
            LOG.warn("webhook events dropped: namespace={} webhook={} count={}", id.namespace(), id.name(), dropped);
        }
    }
}
