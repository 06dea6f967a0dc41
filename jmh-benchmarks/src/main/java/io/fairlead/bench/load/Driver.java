package io.fairlead.bench.load;

import io.fairlead.bench.load.RunControl.Phase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The base class of the closed-loop and open-loop drivers, which send requests and record their results.
 *
 * <p><b>Threads:</b> any thread may call {@link #answered}, {@link #measured} and {@link #drained}; all other methods
 * run on the driver's event loop.
 */
abstract class Driver {
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong measured = new AtomicLong();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final Recorder recorder = new Recorder();
    private final RunControl control;
    final Timer timer;
    final Workload.Source source;
    private boolean measuring;
    private int inFlight;

    Driver(RunControl control, Timer timer, Workload.Source source) {
        this.control = control;
        this.timer = timer;
        this.source = source;
    }

    /** Starts sending requests. */
    abstract void begin();

    /** Called after a request has succeeded or failed. */
    abstract void onEnded(DriverCall call, boolean failed);

    final void send(DriverCall call, long due, long now) {
        inFlight++;
        call.operation = source.nextOperation();
        call.dueNanos = due;
        call.sentNanos = now;
        call.session.issue(call.operation, source.nextKey(), call);
    }

    /** Applies any change of the run's phase, and returns whether new requests may be sent. */
    final boolean mayGoOn() {
        Phase phase = control.phase();
        if (phase != Phase.WARM_UP && !measuring) {
            measuring = true;
            recorder.start(control.measureStartNanos());
        }
        if (phase == Phase.STOP) {
            checkDrained();
            return false;
        }
        return true;
    }

    final int inFlight() {
        return inFlight;
    }

    private void checkDrained() {
        if (inFlight == 0) {
            drained.complete(null);
        }
    }

    private boolean isMeasured(DriverCall call) {
        return measuring && call.dueNanos >= control.measureStartNanos();
    }

    private void ended(DriverCall call, boolean failed) {
        inFlight--;
        answered.lazySet(answered.get() + 1);
        if (!failed && control.phase() == Phase.MEASURE) {
            measured.lazySet(measured.get() + 1);
        }
        onEnded(call, failed);
        if (control.phase() == Phase.STOP) {
            checkDrained();
        }
    }

    /** Returns the total number of completed requests, including failed ones. */
    final long answered() {
        return answered.get();
    }

    /** Returns the number of requests that succeeded during the measurement, including those sent before it started. */
    final long measured() {
        return measured.get();
    }

    /** Ends the measurement and returns the recorder. The time since the last success is recorded as a gap. */
    final Recorder finish(long end) {
        mayGoOn();
        recorder.end(end);
        return recorder;
    }

    /** Returns a future that completes when the run has stopped and no request is in flight. */
    final CompletableFuture<Void> drained() {
        return drained;
    }

    /** One request of this driver. */
    final class DriverCall extends Call {
        final Session session;

        DriverCall(Session session) {
            this.session = session;
        }

        @Override
        public void onAnswer(boolean found) {
            mayGoOn();
            if (isMeasured(this)) {
                recorder.success(operation, dueNanos, sentNanos, timer.nanoTime(), found);
            }
            ended(this, false);
        }

        @Override
        public void onError(String error) {
            mayGoOn();
            if (isMeasured(this)) {
                recorder.error(operation.label() + ": " + error);
            }
            ended(this, true);
        }
    }
}
