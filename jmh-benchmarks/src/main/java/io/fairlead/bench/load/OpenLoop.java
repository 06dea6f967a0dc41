package io.fairlead.bench.load;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Sends requests on a fixed schedule, regardless of responses. If the in-flight limit delays a request, its latency is
 * still measured from its scheduled time. This avoids coordinated omission: a server stall shows in every request that
 * was due during it.
 */
final class OpenLoop extends Driver {
    /** The polling interval while the limit on in-flight requests is reached. */
    private static final long BLOCKED_NANOS = 50_000;

    private final List<Session> sessions;
    private final ArrivalSchedule arrivals;
    private final int maxInFlight;
    private final ArrayDeque<DriverCall> idle = new ArrayDeque<>();
    private int created;
    private boolean ended;

    OpenLoop(
            RunControl control,
            Timer timer,
            Workload.Source source,
            List<Session> sessions,
            ArrivalSchedule arrivals,
            int maxInFlight) {
        super(control, timer, source);
        this.sessions = sessions;
        this.arrivals = arrivals;
        this.maxInFlight = maxInFlight;
    }

    @Override
    void start() {
        arrivals.start(timer.nanoTime());
        onTimer();
    }

    private void onTimer() {
        if (sendDueRequests()) {
            sessions.forEach(Session::flush);
        }
        if (!ended) {
            long wait = arrivals.nextDueNanos() - timer.nanoTime();
            timer.schedule(this::onTimer, wait > 0 ? wait : BLOCKED_NANOS);
        }
    }

    /** Sends the requests that are due, up to the in-flight limit. Returns whether any were sent. */
    private boolean sendDueRequests() {
        boolean sentAny = false;
        while (!ended && inFlight() < maxInFlight && arrivals.nextDueNanos() <= timer.nanoTime()) {
            if (!refreshRunPhase()) {
                ended = true;
                break;
            }
            send(reuseOrCreateCall(), arrivals.nextDueNanos(), timer.nanoTime());
            arrivals.advance();
            sentAny = true;
        }
        return sentAny;
    }

    private DriverCall reuseOrCreateCall() {
        DriverCall call = idle.pollFirst();
        return call != null ? call : new DriverCall(sessions.get(created++ % sessions.size()));
    }

    @Override
    void onCallCompleted(DriverCall call, boolean failed) {
        idle.addLast(call);
    }
}
