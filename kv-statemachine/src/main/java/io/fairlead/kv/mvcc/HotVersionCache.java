package io.fairlead.kv.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * Caches the latest versions of recently written keys, because RocksDB's skip list search is the main cost of a read.
 * The cache is set-associative: a key is in at most one of {@value #WAYS} slots, tagged with its hash, and full sets
 * evict round-robin.
 *
 * <p>A slot is updated before the view with that change is published, so it is never stale. A cached version that is
 * not newer than a reader's view is therefore the latest in that view. A reader with an older view, or whose slot is
 * overwritten while it copies, falls back to RocksDB.
 *
 * <p><b>Threads:</b> only the applier thread writes. Any thread may call {@link #find} after it has acquired its view.
 *
 * <p><b>Memory:</b> one array that grows up to 8 MiB, or 512 KiB in a small heap; nothing is allocated per version.
 */
final class HotVersionCache {
    private static final int MAX_SLOTS = Runtime.getRuntime().maxMemory() < (100 << 20) ? 1 << 10 : 1 << 14;
    private static final int INITIAL_SLOTS = 1 << 6;
    private static final int SLOT_BYTES = 512;
    private static final int WAYS = 8;

    private static final VarHandle STAMP = MethodHandles.arrayElementVarHandle(long[].class);

    private volatile Table table = new Table(INITIAL_SLOTS);
    private int used;

    /** Caches the latest version of a key, given as a serialized key-value. */
    void put(byte[] key, byte[] keyValue, int sub) {
        Table slots = table;

        if (keyValue.length > SLOT_BYTES) {
            remove(key);
            return;
        }
        if (used > slots.stamps.length / 2 && slots.stamps.length < MAX_SLOTS) {
            slots = growTable(slots);
            table = slots;
        }
        int slot = slots.claimSlot(key);
        if (slots.stamps[slot] == 0) {
            used++;
        }
        slots.write(slot, keyValue, keyValue.length, sub);
    }

    void remove(byte[] key) {
        Table slots = table;
        int slot = slots.slotOf(hash(key));
        if (slot >= 0) {
            slots.write(slot, key, 0, 0);
        }
    }

    /**
     * Copies the cache into a larger table. The old table stays correct for its readers, because their views predate
     * all later changes.
     */
    private Table growTable(Table old) {
        Table bigger = new Table(old.stamps.length * 4);
        StoredVersion version = new StoredVersion();
        used = 0;
        for (int slot = 0; slot < old.stamps.length; slot++) {
            int length = old.lengths[slot];
            if (length > 0) {
                byte[] keyValue = Arrays.copyOfRange(old.bytes, slot * SLOT_BYTES, slot * SLOT_BYTES + length);
                version.parseFrom(keyValue, 0, length, old.subs[slot], false);
                int next = bigger.claimSlot(version.key());
                used += bigger.stamps[next] == 0 ? 1 : 0;
                bigger.write(next, keyValue, length, old.subs[slot]);
            }
        }
        return bigger;
    }

    /**
     * Looks up the latest version of a key in a view. Returns false on a cache miss.
     *
     * @param revision the revision of the view
     * @param target receives a copy of the version; at least {@value #SLOT_BYTES} bytes
     * @param found is set to the version on a hit, and is undefined on a miss
     */
    boolean find(byte[] key, long revision, byte[] target, StoredVersion found) {
        Table slots = table;
        int slot = slots.slotOf(hash(key));
        if (slot < 0) {
            return false;
        }
        long stamp = (long) STAMP.getAcquire(slots.stamps, slot);
        int length = slots.lengths[slot];
        int sub = slots.subs[slot];
        if ((stamp & 1) != 0 || length == 0) {
            return false;
        }
        System.arraycopy(slots.bytes, slot * SLOT_BYTES, target, 0, length);
        VarHandle.acquireFence();
        if ((long) STAMP.getOpaque(slots.stamps, slot) != stamp) {
            return false;
        }
        found.parseFrom(target, 0, length, sub, false);
        return found.modRevision() <= revision && found.compareKey(key) == 0;
    }

    /** Returns the hash of a key. It is never 0, which marks an unused slot. */
    private static int hash(byte[] key) {
        return (Arrays.hashCode(key) * 0x9E3779B9) | 1;
    }

    /** The cache slots. Each has a sequence lock: its stamp is odd during a write, and increases with every write. */
    private static final class Table {
        final long[] stamps;
        final int[] lengths;
        final int[] subs;
        final byte[] bytes;

        /** The key hash of each slot. Readers treat it as a hint, and still compare the key. */
        private final int[] hashes;

        private int victim;

        Table(int slots) {
            stamps = new long[slots];
            lengths = new int[slots];
            subs = new int[slots];
            hashes = new int[slots];
            bytes = new byte[slots * SLOT_BYTES];
        }

        private int firstSlotOfSet(int hash) {
            return ((hash >>> 21) * WAYS) & (stamps.length - 1);
        }

        /** Returns the slot with this hash, or -1 if there is none. */
        int slotOf(int hash) {
            int first = firstSlotOfSet(hash);
            for (int slot = first; slot < first + WAYS; slot++) {
                if (hashes[slot] == hash) {
                    return slot;
                }
            }
            return -1;
        }

        /** Returns the slot in which to write a key, evicting another key if necessary. */
        int claimSlot(byte[] key) {
            int hash = hash(key);
            int slot = slotOf(hash);
            if (slot < 0) {
                slot = chooseSlotToFill(firstSlotOfSet(hash));
                hashes[slot] = hash;
            }
            return slot;
        }

        private int chooseSlotToFill(int first) {
            for (int slot = first; slot < first + WAYS; slot++) {
                if (lengths[slot] == 0) {
                    return slot;
                }
            }
            victim = (victim + 1) % WAYS;
            return first + victim;
        }

        void write(int slot, byte[] source, int length, int sub) {
            long stamp = stamps[slot];
            STAMP.setOpaque(stamps, slot, stamp + 1);
            VarHandle.releaseFence();
            lengths[slot] = length;
            subs[slot] = sub;
            System.arraycopy(source, 0, bytes, slot * SLOT_BYTES, length);
            STAMP.setRelease(stamps, slot, stamp + 2);
        }
    }
}
