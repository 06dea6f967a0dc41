package io.fairlead.chaos.real;

import java.util.concurrent.ThreadLocalRandom;

/**
 * A one-way network link between two members. Data sent while the link is cut is delivered after it is restored, as
 * with TCP retransmission. Thread-safe.
 */
public final class Link {
    private static final int RETRANSMISSION_MILLIS = 200;

    private boolean cut;
    private int delayMillis;
    private int jitterMillis;
    private int lossPercent;

    Link() {}

    /** Blocks all traffic on this link. */
    public synchronized void cut() {
        cut = true;
    }

    synchronized boolean isCut() {
        return cut;
    }

    /**
     * Adds latency and packet loss to this link.
     *
     * @param delay the fixed delay, in milliseconds
     * @param jitter the maximum random extra delay per packet, in milliseconds
     * @param loss the percentage of packets that are lost and retransmitted after 200 ms
     */
    public synchronized void setDelayAndLoss(int delay, int jitter, int loss) {
        delayMillis = delay;
        jitterMillis = jitter;
        lossPercent = loss;
    }

    /** Unblocks the traffic that {@link #cut} blocked. */
    public synchronized void restore() {
        cut = false;
        notifyAll();
    }

    /** Blocks while the link is cut, and then for the simulated delay of one packet. */
    void awaitDelivery() throws InterruptedException {
        long millis;
        synchronized (this) {
            while (cut) {
                wait();
            }
            millis = (long) delayMillis + ThreadLocalRandom.current().nextInt(jitterMillis + 1);
            while (ThreadLocalRandom.current().nextInt(100) < lossPercent) {
                millis += RETRANSMISSION_MILLIS;
            }
        }
        if (millis > 0) {
            Thread.sleep(millis);
        }
    }
}
