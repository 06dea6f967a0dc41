package io.fairlead.bench.load;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Simulates clients that each send their next request when the previous response arrives. */
final class ClosedLoop extends Driver {
    /** The delay after an error, which keeps a failing client from spinning. */
    static final long BACK_OFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final List<Session> sessions;
    private final int clients;

    /**
     * Creates a closed-loop driver.
     *
     * @param clients the number of requests in flight, distributed evenly over {@code sessions}
     */
    ClosedLoop(RunControl control, Timer timer, Workload.Source source, List<Session> sessions, int clients) {
        super(control, timer, source);
        this.sessions = sessions;
        this.clients = clients;
    }

    @Override
    void start() {
        for (int i = 0; i < clients; i++) {
            sendNextRequest(new DriverCall(sessions.get(i % sessions.size())));
        }
        sessions.forEach(Session::flush);
    }

    @Override
    void onCallCompleted(DriverCall call, boolean failed) {
        if (failed) {
            timer.schedule(
                    () -> {
                        sendNextRequest(call);
                        call.session.flush();
                    },
                    BACK_OFF_NANOS);
        } else {
            sendNextRequest(call);
        }
    }

    private void sendNextRequest(DriverCall call) {
        if (refreshRunPhase()) {
            long now = timer.nanoTime();
            send(call, now, now);
        }
    }
}
