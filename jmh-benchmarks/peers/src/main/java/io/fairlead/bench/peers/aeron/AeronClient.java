package io.fairlead.bench.peers.aeron;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import io.fairlead.bench.embedded.EmbeddedGroup.ProposalListener;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Sends commands and polls for responses on a single thread, as Aeron's client requires. */
final class AeronClient implements EgressListener, Runnable, AutoCloseable {
    private static final int SLOTS = 1 << 14;
    private static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Queue<QueuedProposal> waiting = new ConcurrentLinkedQueue<>();
    private final @Nullable ProposalListener[] inFlight = new @Nullable ProposalListener[SLOTS];
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
    private final IdleStrategy idle = new BackoffIdleStrategy();
    private final Thread thread = new Thread(this, "aeron-bench-client");
    private final AeronCluster.Context context;
    private volatile boolean closed;
    private volatile boolean connected;
    private long correlation;

    private record QueuedProposal(byte[] command, ProposalListener done) {}

    AeronClient(AeronCluster.Context context) {
        this.context = context.egressListener(this);
        thread.setDaemon(true);
        thread.start();
    }

    boolean isConnected() {
        return connected;
    }

    void propose(byte[] command, ProposalListener done) {
        waiting.add(new QueuedProposal(command, done));
    }

    @Override
    public void run() {
        try (AeronCluster cluster = AeronCluster.connect(context)) {
            connected = true;
            long keepAliveAt = System.nanoTime();
            while (!closed) {
                int work = cluster.pollEgress();
                for (QueuedProposal next = waiting.poll(); next != null; next = waiting.poll()) {
                    work++;
                    sendProposal(cluster, next);
                }
                long now = System.nanoTime();
                if (now - keepAliveAt >= 0) {
                    keepAliveAt = now + KEEP_ALIVE_NANOS;
                    cluster.sendKeepAlive();
                }
                idle.idle(work);
            }
        }
    }

    private void sendProposal(AeronCluster cluster, QueuedProposal next) {
        long id = correlation++;
        inFlight[(int) (id % SLOTS)] = next.done;
        buffer.putBytes(0, next.command);
        buffer.putLong(0, id);
        while (cluster.offer(buffer, 0, next.command.length) < 0 && !closed) {
            cluster.pollEgress();
        }
    }

    @Override
    public void onMessage(
            long clusterSessionId, long timestamp, DirectBuffer response, int offset, int length, Header header) {
        int slot = (int) (response.getLong(offset) % SLOTS);
        ProposalListener done = inFlight[slot];
        inFlight[slot] = null;
        if (done != null) {
            done.onApplied();
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join(5000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
