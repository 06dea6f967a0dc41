package io.fairlead.bench.load;

import java.util.ArrayDeque;

/** A simulated server that responds after a fixed delay. During a stall, all responses wait until the stall ends. */
final class FakeServer implements Session {
    private final VirtualTimer timer;
    private final long serviceNanos;
    private final ArrayDeque<Call> refused = new ArrayDeque<>();
    private long stallFrom = Long.MAX_VALUE;
    private long stallTo = Long.MAX_VALUE;
    boolean failing;
    int inFlight;
    int peakInFlight;
    int issued;

    FakeServer(VirtualTimer timer, long serviceNanos) {
        this.timer = timer;
        this.serviceNanos = serviceNanos;
    }

    void scheduleStall(long from, long to) {
        stallFrom = from;
        stallTo = to;
    }

    @Override
    public void sendRequest(Operation operation, long key, Call call) {
        issued++;
        if (failing) {
            refused.add(call);
            timer.schedule(() -> refused.remove().onError("refused"), 0);
            return;
        }
        inFlight++;
        peakInFlight = Math.max(peakInFlight, inFlight);
        long end = timer.nanoTime() + serviceNanos;
        if (end > stallFrom && timer.nanoTime() < stallTo) {
            end = Math.max(end, stallTo);
        }
        timer.schedule(
                () -> {
                    inFlight--;
                    call.onResponse(true);
                },
                end - timer.nanoTime());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
