package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Transport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Carries the requests and responses of {@link Transport#call}, with the loss, delay, duplication and partitions of
 * their links.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimCalls {
    private static final long LABEL = 4;

    /** Sees each request and response before it is sent, and may crash the sender. */
    public interface Observer {
        /** Called by the sending process. The content of a failure is empty. */
        void beforeSend(long from, long to, boolean isRequest, byte[] content);
    }

    private final SimNetwork network;
    private final Scheduler scheduler;
    private final SimTasks tasks;
    private final Trace trace;
    private final Randomness random;
    private Observer observer = (from, to, isRequest, content) -> {};

    SimCalls(SimNetwork network, Scheduler scheduler, SimTasks tasks, Trace trace, Randomness random) {
        this.network = network;
        this.scheduler = scheduler;
        this.tasks = tasks;
        this.trace = trace;
        this.random = random;
    }

    /** Replaces the observer. */
    public void setObserver(Observer newObserver) {
        observer = newObserver;
    }

    CompletableFuture<byte[]> call(long from, long to, long groupId, byte[] request) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        observer.beforeSend(from, to, true, request);
        transmit(from, to, "gets a call from", () -> {
            Transport.Receiver receiver = network.receiverFor(from, to);
            if (receiver == null) {
                result.completeExceptionally(new IOException("connection refused: " + SimTransport.addressOf(to)));
                return;
            }
            CompletionStage<byte[]> answer = receiver.onCall(groupId, from, request.clone());
            answer.whenComplete((response, failure) -> {
                if (network.receiverFor(from, to) == receiver) {
                    observer.beforeSend(to, from, false, failure == null ? response : new byte[0]);
                    transmit(
                            to,
                            from,
                            "gets the response to its call from",
                            failure == null
                                    ? () -> result.complete(response)
                                    : () -> result.completeExceptionally(new IOException(failure)));
                }
            });
        });
        return result;
    }

    private void transmit(long from, long to, String description, Runnable arrival) {
        LinkFaults link = network.linkFaults(from, to);
        if (link.blocked || random.chance(link.loss)) {
            trace.recordEvent(from, "lost a call or response for", to);
            return;
        }
        Runnable delivery = () -> {
            if (!link.blocked) {
                trace.recordEvent(to, description, from);
                arrival.run();
            }
        };
        long time = Math.max(tasks.now() + link.minDelay + random.exponential(link.meanExtraDelay), link.cloggedUntil);
        scheduler.scheduleAt(time, LABEL, delivery);
        if (random.chance(link.duplicate)) {
            scheduler.scheduleAt(time + random.below(link.duplicateSpread + 1), LABEL, delivery);
        }
    }
}
