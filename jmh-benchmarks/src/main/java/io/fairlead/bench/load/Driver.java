package io.fairlead.bench.load;

import io.fairlead.bench.load.RunControl.Phase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The base class of the closed-loop and open-loop drivers, which send requests and record their results.
 *
 * <p><b>Threads:</b> any thread may read the request counts and call {@link #whenDrained}; all other methods run on the
 * driver's event loop.
 */
abstract class Driver {
    private final AtomicLong completedCount = new AtomicLong();
    private final AtomicLong measuredCount = new AtomicLong();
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
    abstract void start();

    /** Called after a request has succeeded or failed. */
    abstract void onCallCompleted(DriverCall call, boolean failed);

    final void send(DriverCall call, long due, long now) {
        inFlight++;
        call.operation = source.nextOperation();
        call.dueNanos = due;
        call.sentNanos = now;
        call.session.sendRequest(call.operation, source.nextKey(), call);
    }

    /** Applies any change of the run's phase, and returns whether new requests may be sent. */
    final boolean refreshRunPhase() {
        Phase phase = control.phase();
        if (phase != Phase.WARM_UP && !measuring) {
            measuring = true;
            recorder.start(control.measureStartNanos());
        }
        if (phase == Phase.STOP) {
            signalIfDrained();
            return false;
        }
        return true;
    }

    final int inFlight() {
        return inFlight;
    }

    private void signalIfDrained() {
        if (inFlight == 0) {
            drained.complete(null);
        }
    }

    private boolean isInMeasurementPeriod(DriverCall call) {
        return measuring && call.dueNanos >= control.measureStartNanos();
    }

    private void completeCall(DriverCall call, boolean failed) {
        inFlight--;
        completedCount.lazySet(completedCount.get() + 1);
        if (!failed && control.phase() == Phase.MEASURE) {
            measuredCount.lazySet(measuredCount.get() + 1);
        }
        onCallCompleted(call, failed);
        if (control.phase() == Phase.STOP) {
            signalIfDrained();
        }
    }

    /** Returns the total number of completed requests, including failed ones. */
    final long completedCount() {
        return completedCount.get();
    }

    /** Returns the number of requests that succeeded during the measurement, including those sent before it started. */
    final long measuredSuccessCount() {
        return measuredCount.get();
    }

    /** Ends the measurement and returns the recorder. The time since the last success is recorded as a gap. */
    final Recorder finishRecording(long end) {
        refreshRunPhase();
        recorder.endRecording(end);
        return recorder;
    }

    /** Returns a future that completes when the run has stopped and no request is in flight. */
    final CompletableFuture<Void> whenDrained() {
        return drained;
    }

    /** One request of this driver. */
    final class DriverCall extends Call {
        final Session session;

        DriverCall(Session session) {
            this.session = session;
        }

        @Override
        public void onResponse(boolean found) {
            refreshRunPhase();
            if (isInMeasurementPeriod(this)) {
                recorder.recordSuccess(operation, dueNanos, sentNanos, timer.nanoTime(), found);
            }
            completeCall(this, false);
        }

        @Override
        public void onError(String error) {
            refreshRunPhase();
            if (isInMeasurementPeriod(this)) {
                recorder.recordError(operation.label() + ": " + error);
            }
            completeCall(this, true);
        }
    }
}
