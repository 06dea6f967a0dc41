package io.fairlead.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DriverTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long SECOND = 1000 * MS;

    private final VirtualTimer timer = new VirtualTimer();
    private final RunControl control = new RunControl();
    private final FakeServer server = new FakeServer(timer, MS);

    private static Workload.Source createRequestGenerator() {
        return new Workload(Mix.ofSingleOperation(Operation.PUT), 16, 8, 100, false, 1).createRequestGenerator(0, 1);
    }

    @Nested
    class OpenLoops {
        private OpenLoop createOpenLoopDriver(double rate, int maxInFlight) {
            return new OpenLoop(
                    control,
                    timer,
                    createRequestGenerator(),
                    List.of(server),
                    new ArrivalSchedule(rate, false, 1),
                    maxInFlight);
        }

        @Test
        void open_loop_keeps_rate_during_server_stall() {
            OpenLoop loop = createOpenLoopDriver(1000, 1000);
            server.scheduleStall(100 * MS, 600 * MS);

            loop.start();
            timer.runUntil(SECOND - 1);

            assertThat(server.issued).isEqualTo(1000);
            assertThat(server.peakInFlight).isBetween(490, 510);
        }

        @Test
        void open_loop_measures_latency_from_scheduled_time() {
            OpenLoop loop = createOpenLoopDriver(1000, 10);
            control.startMeasuring(0);
            server.scheduleStall(0, 500 * MS);

            loop.start();
            timer.runUntil(2 * SECOND);
            control.stop();
            timer.runUntil(3 * SECOND);
            Recorder recorder = loop.finishRecording(3 * SECOND);

            Histogram latencies = recorder.latencyHistogram(Operation.PUT);
            // Only 10 requests were sent during the stall, but every request that was due in it waited for its end, 250
            // ms on average.
            assertThat(latencies.getMaxValue()).isCloseTo(500 * MS, withPercentage(1));
            assertThat(countLatenciesAbove(latencies, 100 * MS)).isGreaterThan(390);
            assertThat(recorder.sendDelays().getMaxValue()).isGreaterThan(450 * MS);
            assertThat(loop.whenDrained()).isCompleted();
        }

        @Test
        void open_loop_respects_in_flight_limit() {
            OpenLoop loop = createOpenLoopDriver(1000, 10);
            server.scheduleStall(0, 500 * MS);

            loop.start();
            timer.runUntil(2 * SECOND);

            assertThat(server.peakInFlight).isEqualTo(10);
        }

        private long countLatenciesAbove(Histogram histogram, long nanos) {
            return histogram.getTotalCount() - histogram.getCountBetweenValues(0, nanos);
        }
    }

    @Nested
    class ClosedLoops {
        private ClosedLoop createClosedLoopDriver(int clients) {
            return new ClosedLoop(control, timer, createRequestGenerator(), List.of(server), clients);
        }

        @Test
        void closed_loop_keeps_one_request_in_flight_per_client() {
            ClosedLoop loop = createClosedLoopDriver(7);

            loop.start();
            timer.runUntil(100 * MS);

            assertThat(server.peakInFlight).isEqualTo(7);
            assertThat(loop.completedCount()).isEqualTo(7 * 100);
        }

        @Test
        void closed_loop_records_only_requests_sent_during_measurement() {
            ClosedLoop loop = createClosedLoopDriver(1);

            loop.start();
            timer.runUntil(10 * MS);
            control.startMeasuring(timer.nanoTime());
            timer.runUntil(30 * MS);
            control.stop();
            timer.runUntil(40 * MS);
            Recorder recorder = loop.finishRecording(40 * MS);

            assertThat(recorder.latencyHistogram(Operation.PUT).getTotalCount()).isEqualTo(21);
            assertThat(loop.measuredSuccessCount()).isEqualTo(20);
            assertThat(loop.whenDrained()).isCompleted();
        }

        @Test
        void closed_loop_counts_errors_and_backs_off() {
            ClosedLoop loop = createClosedLoopDriver(1);
            server.failing = true;
            control.startMeasuring(0);

            loop.start();
            timer.runUntil(SECOND);

            assertThat(server.issued).isEqualTo(1 + (int) (SECOND / ClosedLoop.BACK_OFF_NANOS));
            assertThat(loop.finishRecording(SECOND).errorCountsByMessage()).containsOnlyKeys("put: refused");
            assertThat(loop.measuredSuccessCount()).isZero();
        }
    }
}
