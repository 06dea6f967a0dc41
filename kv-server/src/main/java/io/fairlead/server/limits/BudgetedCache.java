package io.fairlead.server.limits;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cache whose memory is part of the {@link MemoryBudget}. Any entry may be dropped at any time. */
public final class BudgetedCache<K, V> {
    private static final int ENTRY_OVERHEAD_BYTES = 256;

    private final MemoryBudget budget;
    private final MemoryBudget.Account account;
    private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    private record Entry<V>(V value, long bytes) {}

    /** Creates an empty cache. */
    public BudgetedCache(MemoryBudget budget) {
        this.budget = budget;
        // A reservation for a cache evicts nothing, so the eviction may take the lock that put holds.
        this.account = budget.open(MemoryBudget.Use.CACHES, this::clear);
    }

    /** Returns the value of a key, or null. */
    public synchronized @Nullable V get(K key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    /**
     * Keeps a value if there is memory for it, at the expense of the least recently used ones.
     *
     * @param bytes the heap that the key and the value use
     */
    public synchronized void put(K key, V value, long bytes) {
        remove(key);
        long needed = bytes + ENTRY_OVERHEAD_BYTES;
        if (needed > budget.maxBytes(MemoryBudget.Use.CACHES)) {
            MemoryLimits.CACHES.count();
            return;
        }
        Iterator<Entry<V>> oldestFirst = entries.values().iterator();
        while (!account.tryReserve(needed)) {
            MemoryLimits.CACHES.count();
            if (!oldestFirst.hasNext()) {
                return;
            }
            account.release(oldestFirst.next().bytes);
            oldestFirst.remove();
        }
        entries.put(key, new Entry<>(value, needed));
    }

    /** Drops the value of a key. */
    public synchronized void remove(K key) {
        Entry<V> entry = entries.remove(key);
        if (entry != null) {
            account.release(entry.bytes);
        }
    }

    /** Drops all values. */
    public synchronized void clear() {
        entries.clear();
        account.release(account.bytes());
    }
}
