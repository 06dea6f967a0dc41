package io.fairlead.chaos.real;

import java.io.IOException;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The way from one member to another. What is sent while it is cut waits and arrives later, as TCP would send it again.
 *
 * <p><b>Threads:</b> any.
 */
public final class Link {
    private static final int RETRANSMISSION_MILLIS = 200;

    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private boolean cut;
    private int delayMillis;
    private int jitterMillis;
    private int lossPercent;

    Link() {}

    /** Lets nothing pass. */
    public synchronized void cut() {
        cut = true;
    }

    synchronized boolean isCut() {
        return cut;
    }

    /**
     * Makes whatever passes late.
     *
     * @param delay for all, in milliseconds
     * @param jitter up to so many milliseconds more, each time anew
     * @param loss how many per cent of the packets are lost, so that TCP repeats them after 200 ms
     */
    public synchronized void slow(int delay, int jitter, int loss) {
        delayMillis = delay;
        jitterMillis = jitter;
        lossPercent = loss;
    }

    /** Breaks all connections; what they had under way is lost. */
    public void reset() throws IOException {
        for (Socket connection : connections) {
            connection.setSoLinger(true, 0);
            connection.close();
        }
    }

    /** Undoes {@link #cut}. */
    public synchronized void join() {
        cut = false;
        notifyAll();
    }

    void add(Socket connection) {
        connections.add(connection);
    }

    void remove(Socket connection) {
        connections.remove(connection);
    }

    /** Waits as long as a packet is under way. */
    void pass() throws InterruptedException {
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
