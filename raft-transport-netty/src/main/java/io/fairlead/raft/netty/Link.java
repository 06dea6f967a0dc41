package io.fairlead.raft.netty;

import io.fairlead.raft.netty.OutboundConnection.Ending;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.MessageEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the outbound connection and the message queue for one peer and lane.
 *
 * <p>Messages are encoded only when the socket is writable. A stalled peer therefore holds only references to entries
 * that are in the log cache anyway. The queue's size limit also bounds how much is lost when the connection breaks.
 *
 * <p><b>Threads:</b> any thread may call {@link #send}; all other methods run on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class Link implements OutboundConnection.Owner {
    /** Frames are batched up to this size, so that one socket write carries many of them. */
    private static final int BATCH_BYTES = 64 << 10;

    /** A connection attempt counts as stuck after this time. On most networks, a reachable peer responds sooner. */
    private static final long STUCK_NANOS = 200_000_000;

    /** The state of the connection. */
    private enum State {
        /** No connection is needed at the moment. */
        IDLE,
        /** The connection is being established, and messages are queued. */
        CONNECTING,
        /** The handshake has succeeded, and messages are sent. */
        READY,
        /** The connection failed and will be retried after a backoff. Messages are dropped meanwhile. */
        BACKING_OFF,
        /** The link is permanently closed. */
        CLOSED
    }

    private final TransportContext context;
    private final Peer peer;
    private final Lane lane;
    private final EventLoop loop;
    private final SendQueue sendQueue;
    private final long maxQueuedBytes;
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean overflowing = new AtomicBoolean();

    private final ArrayDeque<OutboundMessage> queued = new ArrayDeque<>();
    private final MessageEncoder encoder = new MessageEncoder();
    private final Backoff backoff;
    private State state = State.IDLE;
    private @Nullable OutboundConnection connection;
    private @Nullable Channel channel;
    private @Nullable ScheduledFuture<?> timer;
    private boolean writeScheduled;
    private int maxFrameBytes;
    private int attempts;
    private long dialStartNanos;
    private long lastUseNanos;
    private boolean watchingStall;

    Link(TransportContext context, Peer peer, Lane lane, EventLoop loop, SendQueue sendQueue) {
        NettyTransportConfig config = context.config();
        this.context = context;
        this.peer = peer;
        this.lane = lane;
        this.loop = loop;
        this.sendQueue = sendQueue;
        this.maxQueuedBytes = lane == Lane.URGENT ? config.urgentBufferBytes() : config.bulkBufferBytes();
        this.backoff =
                new Backoff(config.minBackoff().toNanos(), config.maxBackoff().toNanos());
    }

    /** Queues a message, or drops it if the send buffer is full. Any thread may call this method. */
    void send(OutboundMessage outgoing) {
        if (reserveCapacity(outgoing.size)) {
            sendQueue.push(outgoing);
            return;
        }
        dropMessage(outgoing, DropCause.BUFFER_FULL);
        if (!overflowing.getAndSet(true) && lane != Lane.URGENT) {
            loop.execute(() -> peer.onSendBufferFull(lane));
        }
    }

    /**
     * Reserves {@code size} bytes of the send buffer. A message larger than the whole buffer is accepted if the buffer
     * is empty.
     */
    private boolean reserveCapacity(int size) {
        long after = queuedBytes.addAndGet(size);
        if (after <= maxQueuedBytes || after == size) {
            return true;
        }
        queuedBytes.addAndGet(-size);
        return false;
    }

    private void releaseCapacity(long size) {
        long left = queuedBytes.addAndGet(-size);
        if (left < maxQueuedBytes / 2 && overflowing.getPlain()) {
            overflowing.set(false);
        }
    }

    /**
     * Accepts a message from the send queue. Returns true for the first message since the last
     * {@link #writeQueuedMessages}; the caller must then call that method.
     */
    boolean enqueueForWrite(OutboundMessage outgoing) {
        assert loop.inEventLoop();
        if (state == State.BACKING_OFF || state == State.CLOSED) {
            releaseCapacity(outgoing.size);
            dropMessage(outgoing, state == State.CLOSED ? DropCause.CLOSED : DropCause.NOT_CONNECTED);
            return false;
        }
        queued.add(outgoing);
        boolean first = !writeScheduled;
        writeScheduled = true;
        return first;
    }

    /** Encodes and writes queued messages while the socket is writable, then flushes once. */
    @Override
    public void writeQueuedMessages() {
        assert loop.inEventLoop();
        writeScheduled = false;
        if (state == State.IDLE && !queued.isEmpty()) {
            dial();
        }
        Channel to = channel;
        if (state != State.READY || to == null || queued.isEmpty()) {
            return;
        }
        boolean written = false;
        while (!queued.isEmpty() && to.isWritable()) {
            ByteBuf batch = encodeNextBatch(to);
            if (batch.isReadable()) {
                context.counters().bytesSent.add(batch.readableBytes());
                peer.counters().bytesSent.add(batch.readableBytes());
                writeInChunks(to, batch);
                written = true;
            } else {
                batch.release();
            }
        }
        if (written) {
            lastUseNanos = System.nanoTime();
            context.counters().flushes.increment();
            to.flush();
        }
        if (!to.isWritable()) {
            scheduleStallCheck(to);
        }
    }

    /**
     * Splits a large buffer into several writes. Netty counts a buffer as pending until its last byte is sent, so a
     * large one on a slow network would look like a stall.
     */
    private static void writeInChunks(Channel to, ByteBuf batch) {
        while (batch.readableBytes() > BATCH_BYTES) {
            to.write(batch.readRetainedSlice(BATCH_BYTES), to.voidPromise());
        }
        to.write(batch, to.voidPromise());
    }

    private ByteBuf encodeNextBatch(Channel to) {
        long capacity = 0;
        for (OutboundMessage outgoing : queued) {
            capacity += outgoing.size;
            if (capacity >= BATCH_BYTES) {
                break;
            }
        }
        ByteBuf batch = to.alloc().ioBuffer((int) Math.min(capacity, Integer.MAX_VALUE - 8));
        long released = 0;
        int frames = 0;
        OutboundMessage next = queued.peek();
        while (next != null && (batch.readableBytes() == 0 || batch.readableBytes() + next.size <= BATCH_BYTES)) {
            queued.remove();
            released += next.size;
            if (encoder.encode(next.groupId, next.historyTag, next.message, maxFrameBytes, batch)) {
                frames++;
            } else {
                dropMessage(next, DropCause.TOO_LARGE);
            }
            next = queued.peek();
        }
        releaseCapacity(released);
        context.counters().framesSent.add(frames);
        return batch;
    }

    /** Connects to the peer, unless this lane connects only on demand. */
    void connectUnlessOnDemand() {
        if (state == State.IDLE && !lane.connectsOnDemand()) {
            dial();
        }
    }

    private void dial() {
        state = State.CONNECTING;
        dialStartNanos = System.nanoTime();
        timer = null;
        Peer.Target target = peer.selectAddressForAttempt(attempts++);
        connection = new OutboundConnection(context, this, target.address(), loop);
        connection.dial(target.attempt());
    }

    @Override
    public Hello createHello(SocketAddress local) {
        return context.identity().hello(peer.memberId(), lane, local);
    }

    @Override
    public void onReply(OutboundConnection source, Channel accepted, HelloReply reply) {
        if (connection != source) {
            return;
        }
        Optional<String> problem = peer.checkReply(source.address(), reply);
        if (problem.isPresent()) {
            backoff.jumpToMax(); // The peer will probably reject the next handshake too.
            source.end(Ending.REJECTED, "rejected: " + problem.get());
        } else {
            onHandshakeAccepted(accepted, reply);
        }
    }

    /** Starts sending after the peer has accepted the handshake. */
    void onHandshakeAccepted(Channel accepted, HelloReply reply) {
        state = State.READY;
        channel = accepted;
        maxFrameBytes = (int) Math.min(reply.maxFrameBytes(), Integer.MAX_VALUE - 1024);
        backoff.reset();
        attempts = 0;
        context.counters().connects.increment();
        peer.onConnectionReady(lane, reply.processId());
        if (lane.connectsOnDemand()) {
            lastUseNanos = System.nanoTime();
            closeWhenIdle();
        }
        writeQueuedMessages();
    }

    /** Handles a failed attempt or a lost connection: drops the queued messages and schedules a retry. */
    @Override
    public void onConnectionEnded(OutboundConnection source, Ending ending, String cause) {
        if (connection != source) {
            return;
        }
        if (ending != Ending.UNREACHABLE) {
            peer.onHandshakeFailed(source.address(), cause);
        }
        boolean wasReady = state == State.READY;
        (wasReady ? context.counters().connectionsLost : context.counters().connectFailures).increment();
        connection = null;
        channel = null;
        state = State.BACKING_OFF;
        dropQueuedMessages(DropCause.CONNECTION_LOST);
        timer = loop.schedule(this::reconnectAfterBackoff, backoff.nextDelayNanos(), TimeUnit.NANOSECONDS);
        peer.onLinkFailure(lane, cause, wasReady || lane == Lane.ENTRIES);
    }

    private void reconnectAfterBackoff() {
        if (state == State.BACKING_OFF) {
            if (lane.connectsOnDemand()) {
                state = State.IDLE;
            } else {
                dial();
            }
        }
    }

    /**
     * Reconnects without waiting for the backoff. Also restarts a stuck connection attempt, because the kernel
     * retransmits its SYN at growing intervals and a new attempt will succeed sooner.
     */
    void reconnectWithoutBackoff() {
        if (state == State.BACKING_OFF) {
            cancelTimer();
            reconnectAfterBackoff();
        } else if (state == State.CONNECTING
                && connection != null
                && !connection.isConnected()
                && isConnectAttemptStuck()) {
            OutboundConnection old = connection;
            dial();
            old.abort();
        }
    }

    private boolean isConnectAttemptStuck() {
        return System.nanoTime() - dialStartNanos >= STUCK_NANOS;
    }

    /** Reconnects after the peer's address or process has changed. */
    void reconnectToNewAddress() {
        if (state != State.CLOSED) {
            disconnect(State.IDLE, DropCause.CONNECTION_LOST);
            connectUnlessOnDemand();
        }
    }

    /** Closes the link permanently. Data that was already written to the socket is still sent. */
    void close() {
        disconnect(State.CLOSED, DropCause.CLOSED);
    }

    private void disconnect(State next, DropCause cause) {
        cancelTimer();
        OutboundConnection old = connection;
        connection = null;
        channel = null;
        state = next;
        dropQueuedMessages(cause);
        if (old != null) {
            old.abort();
        }
    }

    private void dropQueuedMessages(DropCause cause) {
        if (queued.isEmpty()) {
            return;
        }
        long released = 0;
        for (OutboundMessage outgoing : queued) {
            released += outgoing.size;
            dropMessage(outgoing, cause);
        }
        queued.clear();
        releaseCapacity(released);
    }

    /** Counts a dropped message, and notifies the node that it was definitely not sent. */
    private void dropMessage(OutboundMessage outgoing, DropCause cause) {
        context.counters().recordDrop(cause);
        peer.counters().sendFailures.increment();
        context.receiver().onNotSent(outgoing.groupId, outgoing.message);
    }

    private void closeWhenIdle() {
        long idleNanos = context.config().idleTimeout().toNanos();
        timer = loop.schedule(
                () -> {
                    Channel idle = channel;
                    if (state != State.READY || idle == null) {
                        return;
                    }
                    if (queued.isEmpty() && idle.isWritable() && System.nanoTime() - lastUseNanos >= idleNanos) {
                        disconnect(State.IDLE, DropCause.CLOSED);
                    } else {
                        closeWhenIdle();
                    }
                },
                idleNanos,
                TimeUnit.NANOSECONDS);
    }

    /**
     * Closes the connection if the socket accepts no data within the dead-peer timeout. Not every kernel does this
     * itself.
     */
    private void scheduleStallCheck(Channel stalled) {
        if (watchingStall) {
            return;
        }
        watchingStall = true;
        long bytes = stalled.bytesBeforeWritable();
        long lastWrite = lastUseNanos;
        loop.schedule(
                () -> {
                    watchingStall = false;
                    if (channel != stalled || stalled.isWritable()) {
                        return;
                    }
                    // An unchanged backlog means a stall only if nothing new was written meanwhile.
                    if (lastUseNanos == lastWrite && stalled.bytesBeforeWritable() >= bytes) {
                        stalled.close();
                    } else {
                        scheduleStallCheck(stalled);
                    }
                },
                context.config().deadPeerTimeout().toNanos(),
                TimeUnit.NANOSECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
