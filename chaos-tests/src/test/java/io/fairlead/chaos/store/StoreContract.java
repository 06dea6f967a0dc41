package io.fairlead.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.store.Change;
import io.fairlead.store.Codec;
import io.fairlead.store.Counter;
import io.fairlead.store.Entry;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Lifetime;
import io.fairlead.store.Listing;
import io.fairlead.store.LockInfo;
import io.fairlead.store.MapListener;
import io.fairlead.store.Page;
import io.fairlead.store.ReentrantFencedLock;
import io.fairlead.store.SingletonTask;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreException.Reason;
import io.fairlead.store.StoreMap;
import io.fairlead.store.StoreStatus;
import io.fairlead.store.Transaction;
import io.fairlead.store.Watch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/** What an application can rely on in both modes. It uses only the exported API. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // The subclasses open the stores.
abstract class StoreContract {
    static final Duration HANG_GUARD = Duration.ofSeconds(60);

    /** Two processes of the application, with the instance names "first" and "second". */
    FairleadStore first;

    FairleadStore second;
    String name;
    StoreMap<String> map;

    /** Closes {@link #second}, and opens it again. */
    abstract void reopenSecond();

    /** Stops one more member than before. {@link #first} keeps running. */
    abstract void stopMember();

    abstract void startMembers();

    @BeforeEach
    void openMap(TestInfo test) {
        name = test.getDisplayName();
        map = first.map(name, Codec.STRING);
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .atMost(HANG_GUARD)
                .until(condition);
    }

    static void assertFails(Reason reason, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    static class Recorder implements MapListener<String> {
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

        @Override
        public void onSnapshot(Listing<String> snapshot) {
            received.add(snapshot);
        }

        @Override
        public void onChange(Change<String> change) {
            received.add(change);
        }

        @Override
        public void onError(Throwable cause) {
            received.add(cause);
        }

        Object next() throws InterruptedException {
            return Objects.requireNonNull(
                    received.poll(HANG_GUARD.toSeconds(), TimeUnit.SECONDS), "the listener was not called");
        }
    }

    @Test
    void conditional_writes_compare_at_commit() {
        StoreMap<String> other = second.map(name, Codec.STRING);
        assertThat(map.putIfAbsent("", "1")).isTrue();
        assertThat(other.putIfAbsent("", "2")).isFalse();
        Entry<String> read = other.getEntry("").orElseThrow();
        assertThat(map.compareAndSet("", "1", "3")).isTrue();
        assertThat(map.withLocalReads().get("")).contains("3");
        assertThat(other.replace(read, "4")).isFalse();
        assertThat(other.remove("")).isTrue();
        assertThat(map.remove("")).isFalse();
    }

    @Test
    void names_with_separators_stay_apart() {
        List<String> names = List.of("", "a", "a/", "a/b", "a%2Fb", "%", "é\n");
        List<FencedLock> locks = new ArrayList<>();
        for (String each : names) {
            first.map(each, Codec.STRING).put("b/c", each);
            assertThat(first.counter(each).incrementAndGet()).isOne();
            locks.add(first.tryLock(each, Duration.ZERO).orElseThrow());
        }
        assertThat(names)
                .allSatisfy(each -> assertThat(
                                second.map(each, Codec.STRING).list("").entries())
                        .extracting(Entry::value)
                        .containsExactly(each));
        assertThat(second.counters().keySet()).containsAll(names);
        assertThat(second.locks()).extracting(LockInfo::name).containsAll(names);
        locks.forEach(FencedLock::close);
    }

    @Test
    @Tag("extended")
    void largest_values_and_transactions_are_accepted_and_listed() {
        String value = "v".repeat(1 << 20);
        assertThat(first.transaction()
                        .put(map, "a", value)
                        .put(map, "b", value)
                        .put(map, "c", value.substring(1000))
                        .commit())
                .isTrue();
        assertThat(map.compareAndSet("a", value, value)).isTrue();
        List.of("d", "e", "k".repeat(8192)).forEach(key -> map.put(key, value));
        assertThat(map.list("").entries().size()).isEqualTo(6);
        assertThat(map.list("", 100).hasNext()).isTrue();
    }

    @Test
    void size_pages_and_removal_use_the_prefix() {
        List.of("a/1", "a/2", "b").forEach(key -> map.put(key, key));
        Page<String> page = map.list("a/", 1);
        assertThat(map.size("a/")).isEqualTo(2);
        assertThat(map.removePrefix("a/")).isEqualTo(2);
        assertThat(map.size()).isOne();
        assertThat(page.next().entries()).extracting(Entry::key).containsExactly("a/2");
    }

    @Test
    void codec_may_throw_checked_exceptions() {
        StoreMap<String> broken = first.map(name, Codec.ofChecked(Codec.STRING::encode, bytes -> {
            throw new IOException("not JSON");
        }));
        broken.put("a", "");
        assertThatThrownBy(() -> broken.get("a"))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("not JSON");
    }

    @Test
    void concurrent_additions_return_every_number_once() {
        List<CompletableFuture<Long>> results = IntStream.range(0, 2_000)
                .mapToObj(i -> (i % 2 == 0 ? first : second).counter(name).incrementAndGetAsync())
                .toList();
        assertThat(results.stream().map(CompletableFuture::join).sorted().toList())
                .isEqualTo(LongStream.rangeClosed(1, 2_000).boxed().toList());
    }

    @Test
    void counter_can_be_set_removed_and_used_in_a_transaction() {
        Counter counter = first.counter(name);
        Transaction once =
                first.transaction().ifValue(counter, 0).add(counter, 5).put(map, "a", "");
        assertThat(once.commit()).isTrue();
        assertThat(once.commit()).isFalse();
        assertThat(counter.compareAndSet(5, 0)).isTrue();
        assertThat(once.commit()).isTrue();
        assertThat(first.transaction().add(counter, -7).commit()).isTrue();
        assertThat(second.counter(name).get()).isEqualTo(-2);

        counter.set(Long.MAX_VALUE);
        assertThat(once.commit()).isFalse();
        assertThatThrownBy(counter::incrementAndGet).isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(first.transaction().remove(map, "a").add(counter, 1)::commit)
                .isInstanceOf(ArithmeticException.class);
        assertThat(map.size()).isOne();
        assertThat(counter.remove()).isTrue();
        assertThat(counter.get()).isZero();
        assertThat(first.counters()).doesNotContainKey(name);
    }

    @Test
    @Tag("extended")
    void entries_and_locks_end_with_their_lifetime_or_their_process() {
        StoreMap<String> theirs = second.map(name, Codec.STRING);
        theirs.withLifetime(Lifetime.of(Duration.ofSeconds(1))).put("brief", "");
        theirs.withLifetime(Lifetime.of(Duration.ofHours(1))).put("long", "");
        theirs.withLifetime(Lifetime.MEMBER).put("own", "");
        FencedLock held = second.lock(name);
        SingletonTask task = first.runSingleton(name, lock -> new CountDownLatch(1).await());
        await(() -> !first.lockInfo(name).orElseThrow().waiters().isEmpty());
        assertThat(task.isRunning()).isFalse();

        reopenSecond();

        await(() -> map.size() == 1 && task.isRunning());
        assertThat(map.get("long")).isPresent();
        assertThat(held.isHeld()).isFalse();
        task.close();
    }

    @Test
    @Tag("extended")
    void slow_listener_gets_every_change_once_and_delays_nothing_else() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Recorder listener = new Recorder() {
            @Override
            public void onChange(Change<String> change) {
                released.join();
                super.onChange(new Change<>(change.key().strip(), change.value(), change.revision()));
            }
        };
        try (Watch watch = map.watch("", listener)) {
            List<String> keys =
                    IntStream.range(1000, 1768).mapToObj(Integer::toString).toList();
            for (int from = 0; from < keys.size(); from += 128) {
                Transaction batch = first.transaction();
                keys.subList(from, from + 128).forEach(key -> batch.put(map, key + " ".repeat(8000), ""));
                batch.commit();
            }
            long removal = map.removePrefix("");
            released.complete(true);

            assertThat(removal).isEqualTo(keys.size());
            assertThat(listener.next()).isInstanceOf(Listing.class);
            for (int i = 0; i < 2 * keys.size(); i++) {
                Change<?> change = (Change<?>) listener.next();
                assertThat(change.key()).isEqualTo(keys.get(i % keys.size()));
                assertThat(change.value().isPresent()).isEqualTo(i < keys.size());
            }
            assertThat(watch.isOpen()).isTrue();
        } finally {
            released.complete(true);
        }
    }

    @Test
    @Tag("extended")
    void contended_lock_has_one_holder_and_rising_tokens() {
        List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger holders = new AtomicInteger();
        Stream.of(first, second)
                .map(store -> CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 50; i++) {
                                try (FencedLock lock = store.lock(name)) {
                                    assertThat(holders.incrementAndGet()).isOne();
                                    tokens.add(lock.token());
                                    assertThat(store.transaction()
                                                    .ifHeld(lock)
                                                    .add(store.counter(name), 1)
                                                    .commit())
                                            .isTrue();
                                    holders.decrementAndGet();
                                }
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(tokens).hasSize(100).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // The order of the calls is what is tested.
    void reentrant_lock_belongs_to_its_thread() throws Exception {
        ReentrantFencedLock lock = first.reentrantLock(name);
        Thread.currentThread().interrupt();
        lock.lock();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        long token = lock.token();
        assertThat(first.reentrantLock(name).tryLock(1, TimeUnit.DAYS)).isTrue();
        lock.unlock();

        assertThat(lock.token()).isEqualTo(token);
        assertThat(CompletableFuture.supplyAsync(lock::tryLock, task -> new Thread(task).start())
                        .join())
                .isFalse();
        assertThat(second.forceUnlock(name)).isTrue();
        await(() -> !lock.isHeldByCurrentThread());
        assertFails(Reason.EXPIRED, "has lost the lock", lock::lock);
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();
        assertThat(lock.token()).isGreaterThan(token);
        lock.unlock();
        assertThat(second.lockInfo(name)).isEmpty();
    }

    @Test
    void operator_sees_the_queue_and_releases_only_the_holder_that_was_seen() {
        try (FencedLock unrelated = first.lock(name + "2");
                FencedLock held = first.lock(name)) {
            CompletableFuture<FencedLock> waiter = second.lockAsync(name);
            await(() -> !second.lockInfo(name).orElseThrow().waiters().isEmpty());
            LockInfo seen = second.lockInfo(name).orElseThrow();
            assertThat(seen.holder().instance()).isEqualTo("first");
            assertThat(seen.waiters()).extracting(LockInfo.Request::instance).containsExactly("second");

            assertThat(second.forceUnlock(seen)).isTrue();

            assertThat(first.transaction().ifHeld(held).put(map, "a", "").commit())
                    .isFalse();
            assertThat(held.lost()).succeedsWithin(HANG_GUARD);
            assertThat(waiter.join().token()).isGreaterThan(held.token());
            assertThat(second.forceUnlock(seen)).isFalse();
            assertThat(unrelated.isHeld()).isTrue();
            waiter.join().close();
        }
    }

    @Test
    @Tag("extended")
    void dead_members_show_before_and_during_an_outage() throws Exception {
        await(() -> first.clusterStatus().failureTolerance() == 1
                && first.status().problem().isEmpty());
        Recorder listener = new Recorder();
        Watch watch = map.watch("", map.put("a", "1"), listener);
        try {
            stopMember();
            await(() -> first.status().problem().orElse("").contains("0 more members may fail"));
            first.counter(name).incrementAndGet();
            await(() -> first.clusterStatus().members().stream()
                    .anyMatch(member -> !member.isReachable() && member.lagEntries() > 0));
            await(() -> first.metrics()
                    .entrySet()
                    .containsAll(Map.<String, Number>of(
                                    "store.members", 3L, "store.members_reachable", 2L, "store.failure_tolerance", 0L)
                            .entrySet()));

            stopMember();
            await(() -> first.status().state() == StoreStatus.State.UNAVAILABLE);
            assertFails(
                    Reason.UNAVAILABLE, "whether the lock is free", () -> first.tryLock(name, Duration.ofMillis(10)));
            assertThat(map.withLocalReads().get("a")).contains("1");
        } finally {
            startMembers();
        }
        long revision = map.put("a", "2");
        assertThat(listener.next()).isEqualTo(new Change<>("a", Optional.of("2"), revision));
        await(() -> first.clusterStatus().failureTolerance() == 1);
        watch.close();
    }
}
