package io.fairlead.raft.core;

/**
 * The window of AppendEntries messages in flight to one follower: their last indexes and sizes, oldest first.
 *
 * <p>The window size adapts. Round trips far above the minimum mean that messages are queuing, so the window shrinks.
 * If it fills while round trips are short, it grows. A slow disk therefore gets fewer and larger batches, and a
 * high-latency link stays fully used.
 */
final class Inflights {
    /** The minimum window size. A smaller window would leave the follower idle while its response is in transit. */
    static final int MIN_WINDOW = 4;
    /** A round trip that exceeds the minimum by this factor indicates queuing. */
    private static final int QUEUING_FACTOR = 3;
    /**
     * Each response raises the estimated minimum round trip by up to 1/128, so that it adapts if the link gets slower.
     */
    private static final int DECAY_DIVISOR = 128;

    private final long[] lastIndexes;
    private final int[] sizes;
    private final long[] sentAtNanos;
    private final long maxBytes;
    private int head;
    private int count;
    private long bytes;
    private int window;
    private boolean wasFull;
    private long minRoundTripNanos = Long.MAX_VALUE / QUEUING_FACTOR;
    private long noShrinkUntilIndex;

    Inflights(int maxMessages, long maxBytes) {
        this.lastIndexes = new long[maxMessages];
        this.sizes = new int[maxMessages];
        this.sentAtNanos = new long[maxMessages];
        this.maxBytes = maxBytes;
        this.window = Math.min(2 * MIN_WINDOW, maxMessages);
    }

    /** Returns whether the message or byte limit is reached. The last message may exceed the byte limit. */
    boolean isFull() {
        return count >= window || bytes >= maxBytes;
    }

    void add(long lastIndex, int size, long now) {
        int slot = (head + count) % lastIndexes.length;
        lastIndexes[slot] = lastIndex;
        sizes[slot] = size;
        sentAtNanos[slot] = now;
        count++;
        bytes += size;
        wasFull |= count == window;
    }

    /** Removes the messages that are acknowledged up to {@code index}, and adapts the window size. */
    void releaseUpTo(long index, long now) {
        long roundTripNanos = -1;
        while (count > 0 && lastIndexes[head] <= index) {
            roundTripNanos = now - sentAtNanos[head];
            bytes -= sizes[head];
            head = (head + 1) % lastIndexes.length;
            count--;
        }
        if (roundTripNanos >= 0) {
            adaptWindowSize(roundTripNanos, index);
        }
    }

    private void adaptWindowSize(long roundTripNanos, long index) {
        minRoundTripNanos =
                Math.min(minRoundTripNanos + minRoundTripNanos / DECAY_DIVISOR, Math.max(1, roundTripNanos));
        if (roundTripNanos > QUEUING_FACTOR * minRoundTripNanos) {
            // Shrink only once for all messages in flight, because they have waited in the same queue.
            if (index > noShrinkUntilIndex) {
                window = Math.max(Math.min(MIN_WINDOW, lastIndexes.length), window / 2);
                noShrinkUntilIndex = count == 0 ? index : lastIndexes[(head + count - 1) % lastIndexes.length];
            }
        } else if (wasFull && window < lastIndexes.length) {
            window++;
        }
        wasFull = count >= window;
    }

    void clear() {
        head = 0;
        count = 0;
        bytes = 0;
        wasFull = false;
        noShrinkUntilIndex = 0;
    }

    int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the current limit on the number of messages in flight. */
    int windowSize() {
        return window;
    }
}
