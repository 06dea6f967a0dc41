package io.fairlead.chaos.real;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The state that all clients of a run share: its phase, the schedule of calls, and their statistics. Thread-safe. */
final class Load {
    private final Timeline timeline;
    private final Pacer pacer;
    private final CallStatistics statistics = new CallStatistics();
    private final CountDownLatch end = new CountDownLatch(1);

    Load(Timeline timeline, int callsPerSecond) {
        this.timeline = timeline;
        this.pacer = new Pacer(callsPerSecond);
    }

    Timeline timeline() {
        return timeline;
    }

    CallStatistics statistics() {
        return statistics;
    }

    void enter(Phase phase) {
        long now = timeline.elapsedNanos();
        if (statistics.enter(phase, now)) {
            pacer.dropBacklog(now);
        }
    }

    /** Waits until the next call is due, or the clients are stopped. */
    void awaitNextCall() throws InterruptedException {
        long now = timeline.elapsedNanos();
        var unused = isRunningAfter(Duration.ofNanos(pacer.reserve(now) - now));
    }

    boolean isRunning() {
        return end.getCount() > 0;
    }

    /** Waits for the given time and returns true, or returns false as soon as the clients are stopped. */
    boolean isRunningAfter(Duration time) throws InterruptedException {
        return !end.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Makes the clients finish their current step without pauses, and return. */
    void stop() {
        enter(Phase.NO_LOAD);
        end.countDown();
    }
}
