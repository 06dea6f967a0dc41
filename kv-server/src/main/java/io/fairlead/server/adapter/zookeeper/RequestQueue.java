package io.fairlead.server.adapter.zookeeper;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** The requests of one connection, from their first byte to their reply. Decides whether there is memory to read more. */
final class RequestQueue implements Iterable<ByteBuf> {
    /** The part of a connection's fixed cost that is for requests. Most requests therefore never lock the budget. */
    private static final int UNCHARGED_BYTES = 4 << 10;

    /**
     * Once this much of a frame has arrived, all of it is reserved. Otherwise many large frames could each get a part of
     * the memory and wait for each other.
     */
    private static final int RESERVE_FRAME_AT_BYTES = 16 << 10;

    /** Enough for a full batch of writes. The socket holds what follows. */
    private static final int READ_AHEAD_BYTES = 1 << 20;

    /** After this time a connection that waits for memory can be evicted, since what it holds may block the others. */
    private static final long PROTECTED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int FRAME_OVERHEAD_BYTES = 96;

    private final MemoryBudget budget;
    private final MemoryBudget.Account account;
    private final FrameDecoder decoder;
    private final Queue<ByteBuf> frames = new ArrayDeque<>();
    private long queuedCost;
    private boolean waitsForMemory;
    private long waitStartNanos;

    RequestQueue(MemoryBudget budget, FrameDecoder decoder, Runnable disconnect) {
        this.budget = budget;
        this.decoder = decoder;
        account = budget.open(Use.REQUESTS, disconnect);
    }

    void add(byte[] bytes) {
        ByteBuf frame = Unpooled.wrappedBuffer(bytes);
        frames.add(frame);
        queuedCost += cost(frame);
    }

    /** The oldest request, which stays queued. */
    ByteBuf first() {
        return frames.element().duplicate();
    }

    void removeFirst() {
        queuedCost -= cost(frames.remove());
    }

    @Override
    public Iterator<ByteBuf> iterator() {
        return frames.iterator();
    }

    int size() {
        return frames.size();
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }

    private long cost(ByteBuf frame) {
        int length = frame.readableBytes();
        return cost(length, length < FrameDecoder.HEADER_BYTES ? 0 : frame.getInt(Integer.BYTES));
    }

    /** The frame, its decoded form and its command. The operations of a multi are many small objects. */
    private long cost(int length, int opCode) {
        long bytes = FRAME_OVERHEAD_BYTES + length * (opCode == OpCode.MULTI ? 10L : 3L);
        return Math.min(bytes, budget.maxBytes(Use.REQUESTS) / 2);
    }

    void markProgress(int bytes) {
        account.markProgress(bytes);
    }

    /**
     * Brings the account up to date, and returns whether more input may be read. Throws if the connection would have to
     * wait with memory that small requests need.
     *
     * @param isAdmitted false if no more input is wanted until the queued requests have been processed
     */
    boolean reserve(boolean isAdmitted) {
        long arrived = Math.max(0, queuedCost + decoder.bufferedBytes() - UNCHARGED_BYTES);
        long share = budget.maxBytes(Use.REQUESTS);
        boolean wantsInput = isAdmitted
                && (frames.isEmpty()
                        || arrived == 0
                        || (arrived < READ_AHEAD_BYTES && budget.bytes(Use.REQUESTS) < share / 2));
        boolean needsFrame = decoder.bufferedBytes() >= RESERVE_FRAME_AT_BYTES;
        long wanted = needsFrame && wantsInput
                ? Math.max(arrived, queuedCost + cost(decoder.announcedBytes(), decoder.opCode()))
                : arrived;
        long held = account.bytes();
        if (wanted < held) {
            account.release(held - wanted);
        }
        if (wanted > held && !waitsForMemory) {
            waitStartNanos = System.nanoTime();
        }
        waitsForMemory = wanted > held && !account.tryReserve(wanted - held);
        if (waitsForMemory && arrived > held) {
            if (arrived > RESERVE_FRAME_AT_BYTES && budget.bytes(Use.REQUESTS) + arrived - held > share / 8 * 7) {
                throw account.exceeded();
            }
            account.charge(arrived - held);
        }
        return wantsInput && !waitsForMemory;
    }

    boolean waitsForMemory() {
        return waitsForMemory;
    }

    /** Protects the connection from eviction while the member, not the client, is the reason that requests are here. */
    void updateProtection(boolean isClientReading, boolean isProcessing) {
        boolean hasJustStartedToWait = waitsForMemory && System.nanoTime() - waitStartNanos < PROTECTED_WAIT_NANOS;
        account.setBusy(isClientReading && (isProcessing || hasJustStartedToWait));
    }

    void close() {
        frames.clear();
        queuedCost = 0;
        account.close();
    }
}
