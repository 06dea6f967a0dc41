package io.fairlead.store;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.runtime.ForwardingTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The members of a store in one JVM, on loopback ports. Members are numbered from 0. */
final class StoreCluster implements AutoCloseable {
    static final Duration HANG_GUARD = Duration.ofSeconds(60);

    private final Path root;
    private final int size;
    private final Consumer<FairleadStore.Builder> settings;
    private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
    private final Map<Integer, FairleadStore> stores = new ConcurrentHashMap<>();
    private final Map<Long, Integer> numbers = new ConcurrentHashMap<>();
    private final Set<Integer> isolated = ConcurrentHashMap.newKeySet();

    /** Creates a cluster in which no member runs yet. */
    StoreCluster(Path root, int size, Consumer<FairleadStore.Builder> settings) {
        this.root = root;
        this.size = size;
        this.settings = settings;
    }

    static StoreCluster start(Path root, int size) {
        return start(root, size, builder -> {});
    }

    static StoreCluster start(Path root, int size, Consumer<FairleadStore.Builder> settings) {
        StoreCluster cluster = new StoreCluster(root, size, settings);
        try {
            cluster.startAll();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    void startAll() {
        for (int member = 0; member < size; member++) {
            open(member, builder(member));
        }
        stores.values().forEach(store -> store.awaitReady(HANG_GUARD));
    }

    FairleadStore.Builder builder(int member) {
        FairleadStore.Builder builder = FairleadStore.builder(directory(member))
                .address(address(member))
                .peers(IntStream.range(0, size).mapToObj(this::address).toList())
                .requestTimeout(HANG_GUARD)
                .electionTimeout(Duration.ofSeconds(1)) // A busy machine must not cause an election.
                .network(transport -> new ForwardingTransport(transport) {
                    @Override
                    public void send(long groupId, RaftMessage message) {
                        numbers.put(message.from(), member);
                        if (!isolated.contains(member) && !isolated.contains(numbers.getOrDefault(message.to(), -1))) {
                            super.send(groupId, message);
                        }
                    }
                });
        settings.accept(builder);
        return builder;
    }

    FairleadStore open(int member, FairleadStore.Builder builder) {
        stop(member);
        FairleadStore store = builder.open();
        stores.put(member, store);
        return store;
    }

    /** Opens a member again, without waiting for it to be ready. */
    FairleadStore restart(int member) {
        return open(member, builder(member));
    }

    void stop(int member) {
        Optional.ofNullable(stores.remove(member)).ifPresent(FairleadStore::close);
    }

    FairleadStore store(int member) {
        return Objects.requireNonNull(stores.get(member), "the member is not running");
    }

    Path directory(int member) {
        return root.resolve("member-" + member);
    }

    String address(int member) {
        return addresses.computeIfAbsent(member, any -> FreeAddress.next());
    }

    void move(int member, String address) {
        addresses.put(member, address);
    }

    /** Drops all Raft messages from and to a member. */
    void isolate(int member) {
        isolated.add(member);
    }

    void heal() {
        isolated.clear();
    }

    /** Waits for a leader that is not isolated. */
    int leader() {
        AtomicInteger leader = new AtomicInteger(-1);
        await(() -> {
            stores.forEach((member, store) -> {
                if (!isolated.contains(member) && store.status().isLeader()) {
                    leader.set(member);
                }
            });
            return leader.get() >= 0;
        });
        return leader.get();
    }

    int follower() {
        return (leader() + 1) % size;
    }

    static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > HANG_GUARD.toNanos()) {
                throw new AssertionError("the condition was not met in time");
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    void stopAll() {
        List.copyOf(stores.keySet()).stream()
                .map(member ->
                        CompletableFuture.runAsync(() -> stop(member), task -> new Thread(task, "test-close").start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        stopAll();
    }
}
