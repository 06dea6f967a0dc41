package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds instances by the hash of a search term. It keeps no terms, so callers must verify what it finds. Immutable; a
 * change copies only the shards of the terms that it adds or removes.
 */
final class TermIndex {
    /** The heap that one term of one instance uses. */
    static final int ENTRY_BYTES = 8;

    private static final int SHARDS = 256;

    static final TermIndex EMPTY = new TermIndex(Collections.nCopies(SHARDS, new Shard(0)));

    private final List<Shard> shards;

    /** Parallel arrays, sorted by hash. */
    private static final class Shard {
        private final int[] hashes;
        private final InstanceKey[] keys;

        Shard(int size) {
            hashes = new int[size];
            keys = new InstanceKey[size];
        }

        int firstAtLeast(long hash) {
            int low = 0;
            int high = hashes.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (hashes[middle] < hash) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }

    private record Entry(int hash, InstanceKey key) {}

    private TermIndex(List<Shard> shards) {
        this.shards = shards;
    }

    private static int shardOf(int hash) {
        return (hash * 0x9E37_79B9) >>> 24;
    }

    /** The instances that have a term with this hash. */
    List<InstanceKey> find(int hash) {
        Shard shard = shards.get(shardOf(hash));
        return Arrays.asList(shard.keys).subList(shard.firstAtLeast(hash), shard.firstAtLeast(hash + 1L));
    }

    /** Collects changes. Removing and adding the same entry cancel each other. <b>Threads:</b> one. */
    static final class Builder {
        private final TermIndex before;
        private final Map<Integer, Set<Entry>> added = new HashMap<>();
        private final Map<Integer, Set<Entry>> removed = new HashMap<>();
        private long copiedBytes;

        Builder(TermIndex before) {
            this.before = before;
        }

        void add(int[] hashes, InstanceKey key) {
            change(hashes, key, added, removed);
        }

        void remove(int[] hashes, InstanceKey key) {
            change(hashes, key, removed, added);
        }

        private static void change(
                int[] hashes, InstanceKey key, Map<Integer, Set<Entry>> into, Map<Integer, Set<Entry>> opposite) {
            for (int hash : hashes) {
                Entry entry = new Entry(hash, key);
                if (!entriesOf(opposite, shardOf(hash)).remove(entry)) {
                    entriesOf(into, shardOf(hash)).add(entry);
                }
            }
        }

        private static Set<Entry> entriesOf(Map<Integer, Set<Entry>> changes, int shard) {
            return changes.computeIfAbsent(shard, any -> new HashSet<>());
        }

        /** The size of the arrays that {@link #build} has replaced. */
        long copiedBytes() {
            return copiedBytes;
        }

        TermIndex build() {
            List<Shard> shards = new ArrayList<>(before.shards);
            boolean isChanged = false;
            for (int index : List.copyOf(added.keySet())) {
                Set<Entry> additions = entriesOf(added, index);
                Set<Entry> removals = entriesOf(removed, index);
                if (!additions.isEmpty() || !removals.isEmpty()) {
                    copiedBytes += (long) ENTRY_BYTES * shards.get(index).hashes.length;
                    shards.set(index, merge(shards.get(index), additions, removals));
                    isChanged = true;
                }
            }
            return isChanged ? new TermIndex(shards) : before;
        }

        private static Shard merge(Shard old, Set<Entry> additions, Set<Entry> removals) {
            List<Entry> sorted = new ArrayList<>(additions);
            sorted.sort(Comparator.comparingInt(Entry::hash)
                    .thenComparing(entry -> entry.key.service())
                    .thenComparing(entry -> entry.key.id()));
            Shard next = new Shard(old.hashes.length + sorted.size() - removals.size());
            int size = 0;
            int taken = 0;
            for (int i = 0; i <= old.hashes.length; i++) {
                while (taken < sorted.size() && (i == old.hashes.length || sorted.get(taken).hash < old.hashes[i])) {
                    next.hashes[size] = sorted.get(taken).hash;
                    next.keys[size++] = sorted.get(taken++).key;
                }
                if (i < old.hashes.length
                        && (removals.isEmpty() || !removals.contains(new Entry(old.hashes[i], old.keys[i])))) {
                    next.hashes[size] = old.hashes[i];
                    next.keys[size++] = old.keys[i];
                }
            }
            return next;
        }
    }
}
