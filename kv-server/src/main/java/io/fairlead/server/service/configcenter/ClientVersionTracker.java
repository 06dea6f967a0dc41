package io.fairlead.server.service.configcenter;

import io.fairlead.server.limits.MemoryBudget;
import java.time.Clock;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the version of each document that this member last served to each client. Only the most recent entries are
 * kept.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class ClientVersionTracker {
    private static final int MAX_RESULTS = 1_000;

    /** Limits memory use, because clients choose their own names. */
    private static final int MAX_NAME_LENGTH = 256;

    private final Clock clock;
    private final Map<ClientKey, ClientVersion> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final MemoryBudget.Account account;

    private record ClientKey(DocumentId document, String client, String address) {
        long heapBytes() {
            return 300
                    + 2L
                            * (document.namespace().length()
                                    + document.group().length()
                                    + document.name().length()
                                    + client.length());
        }
    }

    /**
     * The version that a client has.
     *
     * @param client its name, or its address if it has none
     * @param address its address
     * @param version the number of the version that was last served to it
     * @param atMillis the time of its last request, in epoch milliseconds
     */
    public record ClientVersion(String client, String address, long version, long atMillis) {}

    ClientVersionTracker(Clock clock, MemoryBudget memory) {
        this.clock = clock;
        // A reservation for a cache evicts nothing, so the eviction may take the lock that recordRead holds.
        this.account = memory.open(MemoryBudget.Use.CACHES, this::clear);
    }

    private void clear() {
        synchronized (entries) {
            entries.clear();
            account.release(account.bytes());
        }
    }

    /** Records that a client received a version or already has it. */
    public void recordRead(DocumentId document, ConfigClient client, long version) {
        String name = client.name().length() <= MAX_NAME_LENGTH
                ? client.name()
                : client.name().substring(0, MAX_NAME_LENGTH);
        ClientKey key = new ClientKey(document, name, client.address());
        synchronized (entries) {
            if (entries.put(key, new ClientVersion(name, client.address(), version, clock.millis())) != null) {
                return;
            }
            while (ConfigLimits.TRACKED_CLIENTS.isExceededBy(account.bytes() + key.heapBytes())
                    || !account.tryReserve(key.heapBytes())) {
                ClientKey eldest = entries.keySet().iterator().next();
                entries.remove(eldest);
                if (entries.isEmpty()) {
                    return;
                }
                account.release(eldest.heapBytes());
            }
        }
    }

    /** Returns the most recent readers of a document, newest first. */
    public List<ClientVersion> clientsOf(DocumentId document) {
        return allClientsOf(document).stream().limit(MAX_RESULTS).toList();
    }

    /** Returns all tracked readers of a document, newest first. */
    public List<ClientVersion> allClientsOf(DocumentId document) {
        synchronized (entries) {
            return entries.entrySet().stream()
                    .filter(entry -> entry.getKey().document.equals(document))
                    .map(Map.Entry::getValue)
                    .sorted(Comparator.comparingLong(ClientVersion::atMillis).reversed())
                    .toList();
        }
    }
}
