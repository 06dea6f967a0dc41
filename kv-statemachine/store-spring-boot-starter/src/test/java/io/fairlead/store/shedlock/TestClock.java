package io.fairlead.store.shedlock;

import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import net.javacrumbs.shedlock.core.ClockProvider;

/** Stops ShedLock's clock until it is closed, so that a slow machine cannot make a lock expire. */
final class TestClock implements AutoCloseable {
    TestClock() {
        advance(Duration.ZERO);
    }

    void advance(Duration duration) {
        ClockProvider.setClock(Clock.fixed(ClockProvider.now().plus(duration), ZoneOffset.UTC));
    }

    @Override
    public void close() {
        ClockProvider.setClock(Clock.systemUTC());
    }
}
