package io.fairlead.raft.session;

import java.util.Collection;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one client session: its limits, last activity and cached results.
 *
 * <p><b>Threads:</b> the applier.
 */
final class SessionRecord<R> {
    private final long id;
    private final long timeoutNanos;
    private final int maxResults;
    private final TreeMap<Long, CachedResult<R>> results = new TreeMap<>();
    private long firstUnanswered;
    private long lastUsedNanos;
    private long lastUsedIndex;

    SessionRecord(
            long id, long timeoutNanos, int maxResults, long firstUnanswered, long lastUsedNanos, long lastUsedIndex) {
        this.id = id;
        this.timeoutNanos = timeoutNanos;
        this.maxResults = maxResults;
        this.firstUnanswered = firstUnanswered;
        this.lastUsedNanos = lastUsedNanos;
        this.lastUsedIndex = lastUsedIndex;
    }

    /** Returns a copy of the session that later changes do not affect. */
    SessionRecord<R> copy() {
        SessionRecord<R> copy =
                new SessionRecord<>(id, timeoutNanos, maxResults, firstUnanswered, lastUsedNanos, lastUsedIndex);
        copy.results.putAll(results);
        return copy;
    }

    /** Records a command or keep-alive from the client, which restarts the session's timeout. */
    void recordActivity(long index, long nowNanos) {
        lastUsedIndex = index;
        lastUsedNanos = nowNanos;
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - lastUsedNanos >= timeoutNanos;
    }

    /**
     * Discards the cached results below {@code sequence}, which the client has acknowledged (dissertation §6.3). The
     * bound never decreases: otherwise a delayed duplicate whose result was discarded would be executed again.
     */
    void discardResultsBelow(long sequence, LongConsumer onDiscarded) {
        if (sequence <= firstUnanswered) {
            return;
        }
        firstUnanswered = sequence;
        for (Iterator<Long> below = results.headMap(sequence).keySet().iterator(); below.hasNext(); ) {
            onDiscarded.accept(below.next());
            below.remove();
        }
    }

    /** Returns the cached result for a sequence number, or null. */
    @Nullable CachedResult<R> cachedResult(long sequence) {
        return results.get(sequence);
    }

    /** Adds a command's result to the session's cache. */
    void cacheResult(CachedResult<R> result) {
        results.put(result.sequence(), result);
    }

    boolean isFull() {
        return results.size() >= maxResults;
    }

    Collection<CachedResult<R>> results() {
        return results.values();
    }

    long id() {
        return id;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    int maxResults() {
        return maxResults;
    }

    long firstUnanswered() {
        return firstUnanswered;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    /** Returns the index of the last entry that used this session, which determines the eviction order. */
    long lastUsedIndex() {
        return lastUsedIndex;
    }
}
