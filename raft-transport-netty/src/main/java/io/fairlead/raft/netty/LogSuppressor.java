package io.fairlead.raft.netty;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Suppresses repeated log messages, such as one for each reconnect attempt. A message is logged again after its key is
 * {@linkplain #reset reset}, or has not occurred for 60 seconds.
 *
 * <p><b>Threads:</b> thread-safe. It takes a lock, so it is not used when sending or receiving Raft messages.
 */
final class LogSuppressor {
    private static final int MAX_KEYS = 256;
    private static final long EXPIRY_NANOS = 60_000_000_000L;

    private final Map<String, Long> lastSeen = new LinkedHashMap<>();

    /** Records an occurrence of the key, and returns whether it should be logged. */
    synchronized boolean recordOccurrence(String key, long nowNanos) {
        Long seen = lastSeen.remove(key);
        lastSeen.put(key, nowNanos);
        if (lastSeen.size() > MAX_KEYS) {
            lastSeen.remove(lastSeen.keySet().iterator().next());
        }
        return seen == null || nowNanos - seen > EXPIRY_NANOS;
    }

    /** Forgets the key, so that its next occurrence is logged. */
    synchronized void reset(String key) {
        lastSeen.remove(key);
    }
}
