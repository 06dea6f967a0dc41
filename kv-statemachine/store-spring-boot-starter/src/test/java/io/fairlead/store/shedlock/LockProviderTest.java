package io.fairlead.store.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreException;
import io.fairlead.store.shedlock.entry.JobLock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances compete for a job. The first reaches the server through a faulty network. */
class LockProviderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration AT_LEAST = Duration.ofMinutes(5);
    private static final Duration AT_MOST = Duration.ofHours(1);
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    /** Of all requests, only the first instance's writes contain it. */
    private static final String FIRST = "the first instance";

    private static EmbeddedKv server;
    private static FaultyProxy proxy;
    private static FairleadStore firstStore;
    private static FairleadStore secondStore;
    private static LockProvider first;
    private static LockProvider second;

    private final String job = UUID.randomUUID().toString();
    private final TestClock clock = new TestClock();

    @BeforeAll
    static void start() throws IOException {
        server = EmbeddedKv.start();
        proxy = new FaultyProxy(server.endpoints().get(0));
        firstStore = connect(proxy.endpoint(), TIMEOUT);
        secondStore = connect(server.endpoints().get(0).toString(), TIMEOUT);
        first = new FairleadLockProvider(firstStore, FIRST);
        second = new FairleadLockProvider(secondStore);
    }

    private static FairleadStore connect(String endpoint, Duration timeout) {
        return FairleadStore.connect(endpoint).requestTimeout(timeout).open();
    }

    @AfterEach
    void reset() {
        clock.close();
        proxy.setDown(false);
    }

    @AfterAll
    static void stop() throws IOException {
        firstStore.close();
        secondStore.close();
        proxy.close();
        server.close();
    }

    private Optional<SimpleLock> lock(LockProvider provider) {
        return provider.lock(new LockConfiguration(ClockProvider.now(), job, AT_MOST, AT_LEAST));
    }

    private void assertBusyFor(Duration duration) {
        clock.advance(duration.minus(MILLISECOND));
        assertThat(lock(second)).isEmpty();
        clock.advance(MILLISECOND);
        assertThat(lock(second)).isPresent();
    }

    private void awaitEntry() {
        await().atMost(TIMEOUT).until(() -> JobLock.mapOf(secondStore).get(job).isPresent());
    }

    @Test
    void lock_at_least_for_outlasts_the_holder() {
        try (FairleadStore store = connect(proxy.endpoint(), TIMEOUT)) {
            lock(new FairleadLockProvider(store)).orElseThrow().unlock();
        }
        assertBusyFor(AT_LEAST);
    }

    @Test
    void lock_that_is_not_released_ends_at_lock_at_most_for() {
        try (FairleadStore store = connect(proxy.endpoint(), TIMEOUT)) {
            assertThat(lock(new FairleadLockProvider(store))).isPresent();
        }
        assertBusyFor(AT_MOST);
    }

    @Test
    void late_unlock_leaves_the_lock_of_a_successor_on_the_same_instance() {
        SimpleLock late = lock(first).orElseThrow();
        clock.advance(AT_MOST);
        assertThat(lock(first)).isPresent();
        late.unlock();
        assertBusyFor(AT_MOST);
    }

    @Test
    @Tag("extended")
    void extension_moves_the_deadline() {
        SimpleLock lock = lock(first).orElseThrow();
        clock.advance(AT_LEAST);
        assertThat(lock.extend(AT_MOST, Duration.ZERO)).isPresent();
        assertBusyFor(AT_MOST);
    }

    @Test
    void extension_fails_after_a_forced_release() {
        SimpleLock lock = lock(first).orElseThrow();
        JobLock.mapOf(secondStore).remove(job);
        assertThat(lock.extend(AT_MOST, Duration.ZERO)).isEmpty();
    }

    @Test
    void interrupted_job_releases_its_lock() {
        SimpleLock lock = lock(first).orElseThrow();
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertBusyFor(AT_LEAST);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acquisition_with_unknown_outcome_is_resolved(boolean isDelivered) {
        proxy.breakAt(FIRST, isDelivered, isDelivered ? this::awaitEntry : () -> {});
        assertThat(lock(first)).isPresent();
        assertThat(proxy.hasBroken()).isTrue();
        assertBusyFor(AT_MOST);
    }

    @Test
    void lost_unlock_is_repeated() {
        SimpleLock lock = lock(first).orElseThrow();
        proxy.breakAt(FIRST, false, () -> {});
        lock.unlock();
        assertThat(proxy.hasBroken()).isTrue();
        assertBusyFor(AT_LEAST);
    }

    @Test
    void delayed_request_does_not_repeat_a_job_that_ran_meanwhile() {
        proxy.breakAt(FIRST, false, () -> {
            lock(second).orElseThrow().unlock();
            clock.advance(AT_LEAST);
        });
        assertThat(lock(first)).isEmpty();
    }

    @Test
    void delayed_request_gets_its_full_time() {
        proxy.breakAt(FIRST, false, () -> clock.advance(AT_MOST));
        assertThat(lock(first)).isPresent();
        assertBusyFor(AT_MOST);
    }

    @Test
    void lock_of_a_failed_request_is_released_after_the_outage() {
        Thread caller = Thread.currentThread();
        proxy.breakAt(FIRST, true, () -> {
            awaitEntry();
            proxy.setDown(true);
            caller.interrupt(); // Ends the call as its timeout would, without the wait.
        });
        assertThatThrownBy(() -> lock(first)).isInstanceOf(LockException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(second)).isEmpty();

        proxy.setDown(false);
        await().atMost(TIMEOUT).until(() -> lock(second).isPresent());
    }

    @Test
    void unavailable_store_is_an_error() {
        proxy.setDown(true);
        try (FairleadStore store = connect(proxy.endpoint(), Duration.ofMillis(100))) {
            assertThatThrownBy(() -> lock(new FairleadLockProvider(store)))
                    .isInstanceOf(LockException.class)
                    .hasMessageContaining(job)
                    .hasCauseInstanceOf(StoreException.class);
        }
    }
}
