package io.fairlead.kv.mvcc;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts live keys in buckets of adjacent keys, so that counting a range scans only the two buckets at its ends. A
 * bucket extends from its fence key to the next bucket's; the first fence is the empty key. A bucket is split above
 * {@value #MAX_BUCKET} keys, removed when empty, and merged with its neighbor when both are small.
 *
 * <p>Fences and counts are stored in a column family, in the same batch as the keys. For a million keys, startup reads
 * a few thousand records.
 *
 * <p><b>Threads:</b> immutable. An update creates a new instance that shares the unchanged chunks of buckets.
 */
final class KeyCounts {
    static final int MAX_BUCKET = 256;
    static final int NEW_BUCKET = 64;
    static final int MERGED_BUCKET = 32;
    static final int MAX_CHUNK = 128;

    private static final byte[] FIRST_FENCE = {};
    private static final byte FENCE_PREFIX = 'f';

    private final Chunk[] chunks;

    private KeyCounts(List<Chunk> chunks) {
        this.chunks = chunks.toArray(new Chunk[0]);
    }

    /** Counts the keys in {@code [from, to)} by scanning them. */
    interface Counter {
        long count(byte[] from, byte @Nullable [] to);
    }

    /** The creation (+1) or deletion (-1) of one key. */
    static final class Change {
        private final byte[] key;
        private final int delta;

        Change(byte[] key, int delta) {
            this.key = key;
            this.delta = delta;
        }
    }

    static KeyCounts empty() {
        return new KeyCounts(List.of(new Chunk(new byte[][] {FIRST_FENCE}, new int[] {0})));
    }

    /**
     * Returns the number of live keys in a range. {@code counter} scans the buckets that the range covers only in part.
     */
    long count(KeyRange range, Counter counter) {
        if (range.isEmpty()) {
            return 0;
        }
        byte[] from = range.from();
        byte[] to = range.to();
        int firstChunk = chunkIndexOf(from);
        int first = chunks[firstChunk].bucketIndexOf(from);
        byte[] firstFence = chunks[firstChunk].fences[first];
        byte[] firstEnd = nextBucketStartKey(firstChunk, first);
        if (to != null && (firstEnd == null || Arrays.compareUnsigned(to, firstEnd) < 0)) {
            return counter.count(from, to);
        }
        long count = Arrays.equals(from, firstFence) ? chunks[firstChunk].counts[first] : counter.count(from, firstEnd);
        if (firstEnd == null) {
            return count;
        }
        int lastChunk = to == null ? chunks.length - 1 : chunkIndexOf(to);
        int last = to == null ? chunks[lastChunk].counts.length : chunks[lastChunk].bucketIndexOf(to);
        count += sumBucketCounts(firstChunk, first + 1, lastChunk, last);
        if (to != null) {
            byte[] lastFence = chunks[lastChunk].fences[last];
            count += Arrays.equals(to, lastFence) ? 0 : counter.count(lastFence, to);
        }
        return count;
    }

    private long sumBucketCounts(int firstChunk, int first, int lastChunk, int last) {
        long sum = 0;
        for (int c = firstChunk; c <= lastChunk; c++) {
            Chunk chunk = chunks[c];
            if (c != firstChunk && c != lastChunk) {
                sum += chunk.total;
                continue;
            }
            int end = c == lastChunk ? last : chunk.counts.length;
            for (int i = c == firstChunk ? first : 0; i < end; i++) {
                sum += chunk.counts[i];
            }
        }
        return sum;
    }

    private byte @Nullable [] nextBucketStartKey(int chunk, int bucket) {
        if (bucket + 1 < chunks[chunk].fences.length) {
            return chunks[chunk].fences[bucket + 1];
        }
        return chunk + 1 < chunks.length ? chunks[chunk + 1].fences[0] : null;
    }

    private int chunkIndexOf(byte[] key) {
        int low = 0;
        int high = chunks.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (Arrays.compareUnsigned(chunks[middle].fences[0], key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Returns the key counts after a batch of creations and deletions.
     *
     * @param changes the changes in key order
     * @param keySpace the keys after the changes, from which split points are chosen
     * @param batch receives the updated counts
     */
    KeyCounts withChanges(List<Change> changes, KeySpace keySpace, BatchBuffer batch) {
        List<Chunk> result = new ArrayList<>(chunks.length + 1);
        int next = 0;
        for (int c = 0; c < chunks.length; c++) {
            byte[] end = c + 1 < chunks.length ? chunks[c + 1].fences[0] : null;
            int from = next;
            while (next < changes.size() && (end == null || Arrays.compareUnsigned(changes.get(next).key, end) < 0)) {
                next++;
            }
            if (from == next) {
                result.add(chunks[c]);
            } else {
                new ChunkUpdater(chunks[c], end, keySpace, batch).apply(changes.subList(from, next), c == 0, result);
            }
        }
        return new KeyCounts(result);
    }

    /** Rebuilds the key counts from the records of {@link Family#COUNT}, which must be added in key order. */
    static final class Loader {
        private final List<byte[]> fences = new ArrayList<>();
        private final List<Integer> counts = new ArrayList<>();

        void add(byte[] key, byte[] value) {
            fences.add(Arrays.copyOfRange(key, 1, key.length));
            counts.add(Records.getInt(value, 0));
        }

        KeyCounts load() {
            if (fences.isEmpty()) {
                return empty();
            }
            List<Chunk> chunks = new ArrayList<>();
            groupBucketsIntoChunks(fences, counts, chunks);
            return new KeyCounts(chunks);
        }
    }

    private static void groupBucketsIntoChunks(List<byte[]> fences, List<Integer> counts, List<Chunk> target) {
        int size = fences.size();
        int parts = size <= MAX_CHUNK ? 1 : (size + MAX_CHUNK / 2 - 1) / (MAX_CHUNK / 2);
        for (int part = 0; part < parts; part++) {
            int from = (int) ((long) size * part / parts);
            int to = (int) ((long) size * (part + 1) / parts);
            int[] numbers = new int[to - from];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = counts.get(from + i);
            }
            target.add(new Chunk(fences.subList(from, to).toArray(new byte[0][]), numbers));
        }
    }

    /** A run of adjacent buckets, which is copied as a unit when one of its counts changes. */
    private static final class Chunk {
        final byte[][] fences;
        final int[] counts;
        final long total;

        Chunk(byte[][] fences, int[] counts) {
            this.fences = fences;
            this.counts = counts;
            long sum = 0;
            for (int count : counts) {
                sum += count;
            }
            total = sum;
        }

        int bucketIndexOf(byte[] key) {
            int low = 0;
            int high = fences.length - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (Arrays.compareUnsigned(fences[middle], key) <= 0) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }
    }

    /** Applies count changes to one chunk of buckets, which may remove or split the chunk. */
    private static final class ChunkUpdater {
        private final Chunk chunk;
        private final byte @Nullable [] end;
        private final KeySpace keySpace;
        private final BatchBuffer batch;
        private final List<byte[]> fences = new ArrayList<>();
        private final List<Integer> counts = new ArrayList<>();

        ChunkUpdater(Chunk chunk, byte @Nullable [] end, KeySpace keySpace, BatchBuffer batch) {
            this.chunk = chunk;
            this.end = end;
            this.keySpace = keySpace;
            this.batch = batch;
        }

        void apply(List<Change> changes, boolean isFirst, List<Chunk> target) {
            int size = chunk.counts.length;
            int[] changed = chunk.counts.clone();
            boolean[] touched = new boolean[size];
            for (Change change : changes) {
                int bucket = chunk.bucketIndexOf(change.key);
                changed[bucket] += change.delta;
                touched[bucket] = true;
            }
            if (keepsBuckets(changed, touched)) {
                for (int i = 0; i < size; i++) {
                    if (touched[i]) {
                        writeBucketCount(chunk.fences[i], changed[i]);
                    }
                }
                target.add(new Chunk(chunk.fences, changed));
                return;
            }
            for (int i = 0; i < size; i++) {
                boolean isFirstOfAll = isFirst && i == 0;
                if (!touched[i]) {
                    addBucket(chunk.fences[i], changed[i]);
                } else if (changed[i] > MAX_BUCKET) {
                    splitBucket(chunk.fences[i], i + 1 < size ? chunk.fences[i + 1] : end);
                } else if (changed[i] == 0 && !isFirstOfAll) {
                    deleteBucketRecord(chunk.fences[i]);
                } else if (!counts.isEmpty() && changed[i] + counts.get(counts.size() - 1) <= MERGED_BUCKET) {
                    int last = counts.size() - 1;
                    deleteBucketRecord(chunk.fences[i]);
                    counts.set(last, counts.get(last) + changed[i]);
                    writeBucketCount(fences.get(last), counts.get(last));
                } else {
                    addBucket(chunk.fences[i], changed[i]);
                    writeBucketCount(chunk.fences[i], changed[i]);
                }
            }
            if (!fences.isEmpty()) {
                groupBucketsIntoChunks(fences, counts, target);
            }
        }

        /** Returns whether no bucket is to be split, removed or merged, as after most changes. */
        private static boolean keepsBuckets(int[] changed, boolean[] touched) {
            for (int i = 0; i < changed.length; i++) {
                boolean isSmall = changed[i] == 0 || (i > 0 && changed[i - 1] + changed[i] <= MERGED_BUCKET);
                if (touched[i] && (isSmall || changed[i] > MAX_BUCKET)) {
                    return false;
                }
            }
            return true;
        }

        private void splitBucket(byte[] from, byte @Nullable [] to) {
            byte[][] fence = {from};
            int[] count = {0};
            keySpace.scan(KeyRange.between(from, to), 0, false, version -> {
                if (count[0] == NEW_BUCKET) {
                    addBucket(fence[0], count[0]);
                    writeBucketCount(fence[0], count[0]);
                    fence[0] = version.key();
                    count[0] = 0;
                }
                count[0]++;
                return true;
            });
            addBucket(fence[0], count[0]);
            writeBucketCount(fence[0], count[0]);
        }

        private void addBucket(byte[] fence, int count) {
            fences.add(fence);
            counts.add(count);
        }

        private void writeBucketCount(byte[] fence, int count) {
            byte[] value = new byte[4];
            Records.putInt(value, 0, count);
            byte[] key = bucketRecordKey(fence);
            batch.put(Family.COUNT, key, value);
        }

        private void deleteBucketRecord(byte[] fence) {
            byte[] key = bucketRecordKey(fence);
            batch.delete(Family.COUNT, key, key.length);
        }

        private static byte[] bucketRecordKey(byte[] fence) {
            byte[] key = new byte[fence.length + 1];
            key[0] = FENCE_PREFIX;
            System.arraycopy(fence, 0, key, 1, fence.length);
            return key;
        }
    }
}
