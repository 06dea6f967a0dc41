package io.fairlead.kv.mvcc;

/**
 * Caches the revisions and version numbers of recently written keys. This saves the RocksDB lookup that is the main
 * cost of a put. Keys are identified only by a keyed 128-bit hash, so every entry takes five longs. Each key maps to a
 * set of {@value #WAYS} slots, and full sets evict round-robin.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
final class KeyMetadataCache {
    private static final int WAYS = 4;
    private static final int LONGS = 5;
    private static final int LOW = 0;
    private static final int HIGH = 1;
    private static final int MOD = 2;
    private static final int CREATE = 3;
    private static final int VERSION_AND_SUB = 4;

    private static final int FIRST_SETS = 256;

    /** The mod revision stored for a key that is known not to exist. 0 marks a free slot. */
    private static final long ABSENT = -1;

    private final SipHash hash = SipHash.withRandomKey();
    private final int maxSets;
    private long[] slots;
    private int setMask;
    private int used;
    private int victim;
    private int found;

    /** Creates an empty cache that grows to at most {@code maxBytes}. */
    KeyMetadataCache(long maxBytes) {
        long sets = Math.max(1, maxBytes / (Long.BYTES * LONGS * WAYS));
        maxSets = (int) Math.min(1 << 24, Long.highestOneBit(sets));
        setMask = Math.min(FIRST_SETS, maxSets) - 1;
        slots = new long[(setMask + 1) * WAYS * LONGS];
    }

    /** The 128-bit hash that identifies a key in the cache. */
    record KeyHash(long low, long high) {}

    KeyHash hashOf(byte[] key) {
        hash.hash(key);
        return new KeyHash(hash.low(), hash.high());
    }

    /** Looks up a key. After a hit, accessors such as {@link #modRevision} return its metadata. */
    boolean find(KeyHash key) {
        int first = firstSlotOfSet(key.low);
        for (int slot = first; slot < first + WAYS * LONGS; slot += LONGS) {
            if (slots[slot + LOW] == key.low && slots[slot + HIGH] == key.high && slots[slot + MOD] != 0) {
                found = slot;
                return true;
            }
        }
        return false;
    }

    long modRevision() {
        return slots[found + MOD];
    }

    long createRevision() {
        return slots[found + CREATE];
    }

    long version() {
        return slots[found + VERSION_AND_SUB] >>> 32;
    }

    int subRevision() {
        return (int) slots[found + VERSION_AND_SUB];
    }

    /** Caches the metadata of the latest version of a key that was written to RocksDB. */
    void put(KeyHash key, long create, long mod, long version, int sub) {
        if (version >>> 31 != 0) {
            remove(key);
            return;
        }
        if (!find(key)) {
            if (used > setMask * WAYS / 2 && setMask + 1 < maxSets) {
                grow();
            }
            found = claimSlot(key.low);
        }
        slots[found + LOW] = key.low;
        slots[found + HIGH] = key.high;
        slots[found + MOD] = mod;
        slots[found + CREATE] = create;
        slots[found + VERSION_AND_SUB] = version << 32 | sub;
    }

    /** Records that a key does not exist in RocksDB. */
    void markAbsent(KeyHash key) {
        put(key, 0, ABSENT, 0, 0);
    }

    void remove(KeyHash key) {
        if (find(key)) {
            slots[found + MOD] = 0;
            used--;
        }
    }

    /** Returns a slot for a new key, evicting another key if the set is full. */
    private int claimSlot(long low) {
        int first = firstSlotOfSet(low);
        for (int slot = first; slot < first + WAYS * LONGS; slot += LONGS) {
            if (slots[slot + MOD] == 0) {
                used++;
                return slot;
            }
        }
        victim = (victim + 1) % WAYS;
        return first + victim * LONGS;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[old.length * 2];
        setMask = setMask * 2 + 1;
        used = 0;
        for (int slot = 0; slot < old.length; slot += LONGS) {
            if (old[slot + MOD] != 0) {
                System.arraycopy(old, slot, slots, claimSlot(old[slot + LOW]), LONGS);
            }
        }
    }

    private int firstSlotOfSet(long low) {
        return ((int) low & setMask) * WAYS * LONGS;
    }
}
