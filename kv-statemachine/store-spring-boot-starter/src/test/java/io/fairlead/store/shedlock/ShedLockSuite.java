package io.fairlead.store.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreMap;
import io.fairlead.store.shedlock.entry.JobLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** ShedLock's own tests for providers. The clock stands still wherever they expect a step to finish within seconds. */
abstract class ShedLockSuite extends AbstractExtensibleLockProviderIntegrationTest {
    private final TestClock clock = new TestClock();
    private final StoreMap<JobLock> entries;
    private ExtensibleLockProvider provider;

    ShedLockSuite(FairleadStore store) {
        entries = JobLock.mapOf(store);
        provider = new FairleadLockProvider(store);
    }

    @AfterEach
    void reset() {
        clock.close();
        entries.removePrefix("");
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return provider;
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(entries.get(name).orElseThrow().until()).isAfter(ClockProvider.now());
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(entries.get(name).orElseThrow().until()).isBeforeOrEqualTo(ClockProvider.now());
    }

    @Override
    protected void sleepFor(Duration duration) {
        clock.advance(duration);
    }

    @Override
    protected void doTestTimeout(Duration lockAtMostFor) throws InterruptedException {
        clock.close();
        super.doTestTimeout(lockAtMostFor);
    }

    @Override
    protected void doTestShouldLockAtLeastFor(int sleepMillis) throws InterruptedException {
        LockProvider real = provider;
        // The test sleeps in real time after it has found the lock busy.
        provider = configuration -> real.lock(configuration).or(() -> {
            clock.close();
            return Optional.empty();
        });
        super.doTestShouldLockAtLeastFor(sleepMillis);
    }

    @BeforeEach
    void useRealTimeForFuzzing(TestInfo test) {
        if (test.getDisplayName().startsWith("fuzz")) {
            clock.close();
        }
    }
}
