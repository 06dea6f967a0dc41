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
final class ClientRecord<R> {
    private final long id;
    private final long timeoutNanos;
    private final int maxAnswers;
    private final TreeMap<Long, KeptAnswer<R>> answers = new TreeMap<>();
    private long firstUnanswered;
    private long usedAtNanos;
    private long usedIndex;

    ClientRecord(long id, long timeoutNanos, int maxAnswers, long firstUnanswered, long usedAtNanos, long usedIndex) {
        this.id = id;
        this.timeoutNanos = timeoutNanos;
        this.maxAnswers = maxAnswers;
        this.firstUnanswered = firstUnanswered;
        this.usedAtNanos = usedAtNanos;
        this.usedIndex = usedIndex;
    }

    /** Returns a copy of the session that later changes do not affect. */
    ClientRecord<R> copy() {
        ClientRecord<R> copy =
                new ClientRecord<>(id, timeoutNanos, maxAnswers, firstUnanswered, usedAtNanos, usedIndex);
        copy.answers.putAll(answers);
        return copy;
    }

    /** Records a command or keep-alive from the client, which restarts the session's timeout. */
    void used(long index, long nowNanos) {
        usedIndex = index;
        usedAtNanos = nowNanos;
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - usedAtNanos >= timeoutNanos;
    }

    /**
     * Discards the cached results below {@code sequence}, which the client has acknowledged (D§6.3). The bound never
     * decreases: otherwise a delayed duplicate whose result was discarded would be executed again.
     */
    void answeredBelow(long sequence, LongConsumer forgotten) {
        if (sequence <= firstUnanswered) {
            return;
        }
        firstUnanswered = sequence;
        for (Iterator<Long> below = answers.headMap(sequence).keySet().iterator(); below.hasNext(); ) {
            forgotten.accept(below.next());
            below.remove();
        }
    }

    /** Returns the cached result for a sequence number, or null. */
    @Nullable KeptAnswer<R> answer(long sequence) {
        return answers.get(sequence);
    }

    /** Adds a command's result to the session's cache. */
    void keep(KeptAnswer<R> answer) {
        answers.put(answer.sequence(), answer);
    }

    boolean isFull() {
        return answers.size() >= maxAnswers;
    }

    Collection<KeptAnswer<R>> answers() {
        return answers.values();
    }

    long id() {
        return id;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    int maxAnswers() {
        return maxAnswers;
    }

    long firstUnanswered() {
        return firstUnanswered;
    }

    long usedAtNanos() {
        return usedAtNanos;
    }

    /** Returns the index of the last entry that used this session, which determines the eviction order. */
    long usedIndex() {
        return usedIndex;
    }
}
