package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of one gRPC client connection. Its ephemeral instances last as long as the connection. All that it
 * keeps is charged to one account of the memory budget.
 *
 * <p><b>Threads:</b> thread-safe; subscriptions and pending pushes are guarded by {@code this}.
 */
final class NacosConnection {
    private static final long OWN_BYTES = 2 << 10;
    private static final long UPDATE_BYTES = 1 << 10;
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final String id;
    private final Responses responses;
    private final MemoryBudget.Account account;
    private final Map<Object, Subscription> subscriptions = new HashMap<>();
    private final Map<Object, Push> unacknowledged = new HashMap<>();
    private final Map<String, Object> subjectsByRequestId = new HashMap<>();
    private final AtomicReference<CompletableFuture<Boolean>> lastUpdate = new AtomicReference<>(completedFuture(true));
    private long lastPushId;
    private boolean awaitsDrain;

    /** The ephemeral instances registered on this connection. */
    private final Map<InstanceKey, Instance> instances = new ConcurrentHashMap<>();

    volatile long lastActivityNanos = System.nanoTime();
    volatile boolean isClosed;

    /** Whether this member ended the connection to move the client to another member. */
    volatile boolean isRedirected;

    private record Push(String requestId, Runnable resend, long atNanos, boolean isSent) {}

    private record Subscription(Runnable stop, long bytes) {}

    /** Throws a {@link LimitExceededException} if there is no memory for another connection. */
    NacosConnection(String id, Responses responses, MemoryBudget memory) {
        this.id = id;
        this.responses = responses;
        this.account = memory.open(MemoryBudget.Use.SUBSCRIPTIONS);
        account.reserve(OWN_BYTES);
    }

    String id() {
        return id;
    }

    /** Records that the client is alive. */
    void recordActivity() {
        lastActivityNanos = System.nanoTime();
    }

    /** The ephemeral instances that were registered on this connection. */
    Map<InstanceKey, Instance> instances() {
        return Collections.unmodifiableMap(instances);
    }

    /** Records an instance of the running {@linkplain #update update}, which has reserved memory for it. */
    void keep(Instance instance) {
        account.charge(heapBytes(instance));
        release(instances.put(instance.key(), instance));
    }

    void forget(InstanceKey key) {
        release(instances.remove(key));
    }

    private void release(@Nullable Instance instance) {
        if (instance != null) {
            account.release(heapBytes(instance));
        }
    }

    private static long heapBytes(Instance instance) {
        long bytes = 768
                + 4L * (instance.service().length() + instance.id().length())
                + 2L * (instance.namespace().length() + instance.group().length());
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            bytes += 128 + entry.getKey().length() + entry.getValue().length();
        }
        return bytes;
    }

    /** Like {@link #runSequentially}, but first reserves memory for the instances that a client's update adds. */
    CompletionStage<Void> update(Collection<Instance> added, Supplier<CompletionStage<Void>> change) {
        long bytes = UPDATE_BYTES
                + added.stream().mapToLong(NacosConnection::heapBytes).sum();
        account.reserve(bytes);
        return runSequentially(change).whenComplete((none, failure) -> account.release(bytes));
    }

    /** Runs an update of the instances after the previous update has completed. */
    CompletionStage<Void> runSequentially(Supplier<CompletionStage<Void>> change) {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = lastUpdate.getAndSet(finished);
        // A long queue of updates that complete at once must not run on one stack.
        Executor executor = previous.isDone() ? Runnable::run : WorkerPools.RENDER;
        return previous.thenComposeAsync(any -> change.get(), executor)
                .whenComplete((none, failure) -> finished.complete(true));
    }

    /**
     * Subscribes to services or documents: to all of them, or to none if memory is short.
     *
     * @param start starts a subscription, and returns the action that cancels it
     */
    synchronized <T> void subscribeAll(Collection<T> subjects, ToLongFunction<T> bytes, Function<T, Runnable> start) {
        if (isClosed) {
            return;
        }
        long addedBytes = subjects.stream()
                .filter(subject -> !subscriptions.containsKey(subject))
                .mapToLong(bytes)
                .sum();
        if (addedBytes > 0) {
            account.reserve(addedBytes);
        }
        Map<T, Subscription> started = new HashMap<>();
        try {
            subjects.forEach(subject ->
                    started.put(subject, new Subscription(start.apply(subject), bytes.applyAsLong(subject))));
        } catch (RuntimeException e) {
            started.values().forEach(subscription -> subscription.stop.run());
            account.release(addedBytes);
            throw e;
        }
        started.forEach((subject, subscription) -> {
            Subscription outdated = subscriptions.put(subject, subscription);
            if (outdated != null) {
                outdated.stop.run();
            }
        });
    }

    synchronized void unsubscribe(Object subject) {
        Subscription subscription = subscriptions.remove(subject);
        if (subscription != null) {
            subscription.stop.run();
            account.release(subscription.bytes);
            forgetPush(subject);
        }
    }

    /** Whether the client has read its pushes, or nearly all of them. */
    boolean isReading() {
        return responses.waitingBytes() < NacosLimits.UNREAD_PUSHES.max();
    }

    /** Sends a small message. {@code resend} runs if the client does not acknowledge it in time. */
    void push(Object subject, NacosMessage message, Runnable resend) {
        push(subject, requestId -> message.with("requestId", requestId).encode(), resend);
    }

    /**
     * Sends a message if the client reads. No message is kept: {@code resend} produces the latest one for the subject,
     * so a client that does not read or acknowledge needs no more memory than its subscriptions have reserved.
     */
    synchronized void push(Object subject, Function<String, byte[][]> encode, Runnable resend) {
        if (isReading()) {
            responses.send(encode.apply(record(subject, resend, true)));
        } else {
            postpone(subject, resend);
        }
    }

    /** Runs {@code resend} when the client has read its pushes. */
    synchronized void postpone(Object subject, Runnable resend) {
        NacosLimits.UNREAD_PUSHES.count();
        record(subject, resend, false);
        resendWhenDrained();
    }

    private String record(Object subject, Runnable resend, boolean isSent) {
        String requestId = Long.toString(++lastPushId);
        forgetPush(subject);
        unacknowledged.put(subject, new Push(requestId, resend, System.nanoTime(), isSent));
        subjectsByRequestId.put(requestId, subject);
        return requestId;
    }

    private void resendWhenDrained() {
        if (!awaitsDrain) {
            awaitsDrain = true;
            responses.whenDrained(() -> WorkerPools.RENDER.execute(this::onDrained));
        }
    }

    private synchronized void onDrained() {
        awaitsDrain = false;
        resend(push -> !push.isSent);
    }

    private void forgetPush(Object subject) {
        Push outdated = unacknowledged.remove(subject);
        if (outdated != null) {
            subjectsByRequestId.remove(outdated.requestId);
        }
    }

    synchronized void acknowledge(String requestId) {
        Object subject = subjectsByRequestId.remove(requestId);
        if (subject != null) {
            unacknowledged.remove(subject);
        }
    }

    synchronized void resendUnacknowledged() {
        resend(push -> System.nanoTime() - push.atNanos > RESEND_NANOS);
    }

    private void resend(Predicate<Push> isDue) {

        Map.copyOf(unacknowledged).forEach((subject, push) -> {
            if (isDue.test(push) && isReading()) {
                forgetPush(subject);
                // A push may have raced with the end of its subscription.
                if (subscriptions.containsKey(subject)) {
                    push.resend.run();
                }
            } else if (!push.isSent) {
                resendWhenDrained();
            }
        });
    }

    void end() {
        responses.end();
    }

    synchronized void onClosed() {
        isClosed = true;
        subscriptions.values().forEach(subscription -> subscription.stop.run());
        subscriptions.clear();
        unacknowledged.clear();
        subjectsByRequestId.clear();
        account.close();
    }
}
