package io.fairlead.raft.netty;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Suppresses repeated log messages, such as one for each reconnect attempt. A message is logged again after its key is
 * {@linkplain #end reset}, or has not occurred for 60 seconds.
 *
 * <p><b>Threads:</b> thread-safe. It takes a lock, so it is not used when sending or receiving Raft messages.
 */
final class Episodes {
    private static final int MAX_REMEMBERED = 256;
    private static final long SILENCE_NANOS = 60_000_000_000L;

    private final Map<String, Long> lastSeen = new LinkedHashMap<>();

    /** Records an occurrence of the key, and returns whether it should be logged. */
    synchronized boolean begins(String what, long nowNanos) {
        Long seen = lastSeen.remove(what);
        lastSeen.put(what, nowNanos);
        if (lastSeen.size() > MAX_REMEMBERED) {
            lastSeen.remove(lastSeen.keySet().iterator().next());
        }
        return seen == null || nowNanos - seen > SILENCE_NANOS;
    }

    /** Forgets the key, so that its next occurrence is logged. */
    synchronized void end(String what) {
        lastSeen.remove(what);
    }
}
