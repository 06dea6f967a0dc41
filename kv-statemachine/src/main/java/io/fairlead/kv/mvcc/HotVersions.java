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
 * <p><b>Memory:</b> one array that grows up to 8 MiB; nothing is allocated per version.
 */
final class HotVersions {
    private static final int MAX_PLACES = 1 << 14;
    private static final int FIRST_PLACES = 1 << 6;
    private static final int PLACE_BYTES = 512;
    private static final int WAYS = 8;

    private static final VarHandle STAMP = MethodHandles.arrayElementVarHandle(long[].class);

    private volatile Table table = new Table(FIRST_PLACES);
    private int used;

    /** Caches the latest version of a key, given as a serialized key-value. */
    void put(byte[] key, byte[] keyValue, int sub) {
        Table places = table;
        if (keyValue.length > PLACE_BYTES) {
            remove(key);
            return;
        }
        if (used > places.stamps.length / 2 && places.stamps.length < MAX_PLACES) {
            places = grown(places);
            table = places;
        }
        int place = places.take(key);
        if (places.stamps[place] == 0) {
            used++;
        }
        places.write(place, keyValue, keyValue.length, sub);
    }

    void remove(byte[] key) {
        Table places = table;
        int place = places.placeOf(hash(key));
        if (place >= 0) {
            places.write(place, key, 0, 0);
        }
    }

    /**
     * Copies the cache into a larger table. The old table stays correct for its readers, because their views predate
     * all later changes.
     */
    private Table grown(Table old) {
        Table bigger = new Table(old.stamps.length * 4);
        StoredVersion version = new StoredVersion();
        used = 0;
        for (int place = 0; place < old.stamps.length; place++) {
            int length = old.lengths[place];
            if (length > 0) {
                byte[] keyValue = Arrays.copyOfRange(old.bytes, place * PLACE_BYTES, place * PLACE_BYTES + length);
                version.read(keyValue, 0, length, old.subs[place], false);
                int next = bigger.take(version.key());
                used += bigger.stamps[next] == 0 ? 1 : 0;
                bigger.write(next, keyValue, length, old.subs[place]);
            }
        }
        return bigger;
    }

    /**
     * Looks up the latest version of a key in a view. Returns false on a cache miss.
     *
     * @param revision the revision of the view
     * @param target receives a copy of the version; at least {@value #PLACE_BYTES} bytes
     * @param found is set to the version on a hit, and is undefined on a miss
     */
    boolean find(byte[] key, long revision, byte[] target, StoredVersion found) {
        Table places = table;
        int place = places.placeOf(hash(key));
        if (place < 0) {
            return false;
        }
        long stamp = (long) STAMP.getAcquire(places.stamps, place);
        int length = places.lengths[place];
        int sub = places.subs[place];
        if ((stamp & 1) != 0 || length == 0) {
            return false;
        }
        System.arraycopy(places.bytes, place * PLACE_BYTES, target, 0, length);
        VarHandle.acquireFence();
        if ((long) STAMP.getOpaque(places.stamps, place) != stamp) {
            return false;
        }
        found.read(target, 0, length, sub, false);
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

        Table(int places) {
            stamps = new long[places];
            lengths = new int[places];
            subs = new int[places];
            hashes = new int[places];
            bytes = new byte[places * PLACE_BYTES];
        }

        private int firstPlace(int hash) {
            return ((hash >>> 21) * WAYS) & (stamps.length - 1);
        }

        /** Returns the slot with this hash, or -1 if there is none. */
        int placeOf(int hash) {
            int first = firstPlace(hash);
            for (int place = first; place < first + WAYS; place++) {
                if (hashes[place] == hash) {
                    return place;
                }
            }
            return -1;
        }

        /** Returns the slot in which to write a key, evicting another key if necessary. */
        int take(byte[] key) {
            int hash = hash(key);
            int place = placeOf(hash);
            if (place < 0) {
                place = vacancy(firstPlace(hash));
                hashes[place] = hash;
            }
            return place;
        }

        private int vacancy(int first) {
            for (int place = first; place < first + WAYS; place++) {
                if (lengths[place] == 0) {
                    return place;
                }
            }
            victim = (victim + 1) % WAYS;
            return first + victim;
        }

        void write(int place, byte[] source, int length, int sub) {
            long stamp = stamps[place];
            STAMP.setOpaque(stamps, place, stamp + 1);
            VarHandle.releaseFence();
            lengths[place] = length;
            subs[place] = sub;
            System.arraycopy(source, 0, bytes, place * PLACE_BYTES, length);
            STAMP.setRelease(stamps, place, stamp + 2);
        }
    }
}
