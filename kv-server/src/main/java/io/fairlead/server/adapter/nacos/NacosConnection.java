package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    private final Map<InstanceKey, OwnedInstance> instances = new ConcurrentHashMap<>();

    /** Their keys by service, because each request concerns one service, and a client can have thousands. */
    private final Map<ServiceKey, Set<InstanceKey>> keysByService = new ConcurrentHashMap<>();

    /** By user. Each request has its own credentials, so one connection can carry those of several users. */
    private final Map<String, ClientOwner> owners = new ConcurrentHashMap<>();

    volatile long lastActivityNanos = System.nanoTime();
    volatile boolean isClosed;
    volatile ClientIdentity client;

    /** Clients open separate connections for configuration and for naming. */
    volatile boolean isForNaming;

    /** Whether this member has made the client reconnect, so that its instances must outlast this connection. */
    volatile boolean isRedirected;

    private record Push(String requestId, Runnable resend, long atNanos, boolean isSent) {}

    private record Subscription(Runnable stop, Runnable uncount, long bytes) {
        void end() {
            stop.run();
            uncount.run();
        }
    }

    record OwnedInstance(Instance instance, ClientOwner owner) {}

    /** Throws a {@link LimitExceededException} if there is no memory for another connection. */
    NacosConnection(String id, Responses responses, MemoryBudget memory) {
        this.id = id;
        this.client = new ClientIdentity(id, "", "");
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

    /** Returns the owner of what an authenticated request leaves on this connection. */
    ClientOwner ownerOf(Replica replica, Caller request) {
        ClientOwner owner = new ClientOwner(replica, request);
        return owners.computeIfAbsent(owner.user(), any -> {
            account.reserve(owner.heapBytes());
            return owner;
        });
    }

    Collection<ClientOwner> owners() {
        return Collections.unmodifiableCollection(owners.values());
    }

    /** The ephemeral instances that were registered on this connection. */
    Map<InstanceKey, OwnedInstance> instances() {
        return Collections.unmodifiableMap(instances);
    }

    /** The ephemeral instances of one service. */
    List<OwnedInstance> instancesOf(ServiceKey service) {
        List<OwnedInstance> found = new ArrayList<>();
        for (InstanceKey key : keysByService.getOrDefault(service, Set.of())) {
            OwnedInstance owned = instances.get(key);
            if (owned != null) {
                found.add(owned);
            }
        }
        return found;
    }

    /** Records an instance of the running {@linkplain #update update}, which has reserved memory for it. */
    void keep(OwnedInstance owned) {
        account.charge(heapBytes(owned.instance));
        InstanceKey key = owned.instance.key();
        release(instances.put(key, owned));
        keysByService.compute(ServiceKey.of(key), (service, keys) -> {
            Set<InstanceKey> all = keys == null ? ConcurrentHashMap.newKeySet(1) : keys;
            all.add(key);
            return all;
        });
    }

    void forget(InstanceKey key) {
        keysByService.computeIfPresent(
                ServiceKey.of(key), (service, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        release(instances.remove(key));
    }

    private void release(@Nullable OwnedInstance owned) {
        if (owned != null) {
            account.release(heapBytes(owned.instance));
        }
    }

    private static long heapBytes(Instance instance) {
        long bytes = 768
                + 4L * (instance.service().length() + instance.id().length())
                + 2L * (instance.namespace().length() + instance.group().length());
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            bytes += 128 + entry.getKey().length() + entry.getValue().length();
        }
        return bytes
                + instance.extras().values().stream().mapToLong(String::length).sum();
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
     * Subscribes to services or documents: to all of them, or to none if a limit is reached.
     *
     * @param count counts a new subscription toward its limits, and returns the action that ends the count
     * @param start starts a subscription, and returns the action that cancels it
     */
    synchronized <T> void subscribeAll(
            Collection<T> subjects, ToLongFunction<T> bytes, Function<T, Runnable> count, Function<T, Runnable> start) {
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
        List<Runnable> undo = new ArrayList<>();
        try {
            for (T subject : subjects) {
                Subscription outdated = subscriptions.get(subject);
                Runnable uncount = outdated == null ? count.apply(subject) : outdated.uncount;
                if (outdated == null) {
                    undo.add(uncount);
                }
                Runnable stop = start.apply(subject);
                undo.add(stop);
                started.put(subject, new Subscription(stop, uncount, bytes.applyAsLong(subject)));
            }
        } catch (RuntimeException e) {
            undo.forEach(Runnable::run);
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

    synchronized boolean isSubscribed(Object subject) {
        return subscriptions.containsKey(subject);
    }

    synchronized void unsubscribe(Object subject) {
        Subscription subscription = subscriptions.remove(subject);
        if (subscription != null) {
            subscription.end();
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

    /** Sends nothing, but runs {@code resend} in a few seconds, as if a push had not been acknowledged. */
    synchronized void withhold(Object subject, Runnable resend) {
        record(subject, resend, true);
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
        subscriptions.values().forEach(Subscription::end);
        subscriptions.clear();
        unacknowledged.clear();
        subjectsByRequestId.clear();
        account.close();
    }
}
