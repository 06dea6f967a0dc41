package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.Revision;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/**
 * Writes keys. All changes between two calls of {@link #finishBatchAndCreateView} form one RocksDB batch, and are
 * visible only through this writer until then. The changes between {@link #beginWrite} and {@link #endWrite} share one
 * revision.
 *
 * <p>A large write is flushed to the database in several batches. Readers see none of them until the last is published.
 * After a crash, the partial write is {@linkplain #rollBackUnfinishedWrite rolled back}, so that the command can be
 * replayed.
 *
 * <p><b>Threads:</b> the applier thread only.
 *
 * <p><b>Memory:</b> bounded, regardless of the size of a write.
 */
public final class MvccWriter implements KeySpace {
    /** The batch size above which a large write is flushed to the database. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private static final int MAX_PENDING = 10_000;
    private static final int ABSENT_CACHE_BYTES = 1 << 20;

    /** The number of keys that a range deletion reads and deletes at a time. */
    private static final int DELETE_BATCH_SIZE = 1_000;

    /** The server has its own index of the instances. In the caches, they would only displace other keys. */
    private static final KeyRange UNCACHED = KeyRange.ofPrefix(SystemKeys.INSTANCES.getBytes(StandardCharsets.UTF_8));

    private final KvDatabase db;
    private final BatchBuffer batch;
    private final NavigableMap<byte[], PendingVersion> pending = new TreeMap<>(Arrays::compareUnsigned);
    private final LeaseAttachmentListener attachments;
    private final KeyUsageTracker usageTracker;
    private final KeyMetadataCache cache;

    /** Caches keys that were not found. This cache is separate and small, because most such keys are never created. */
    private final KeyMetadataCache absent = new KeyMetadataCache(ABSENT_CACHE_BYTES);

    private final HotVersionCache hot = new HotVersionCache();
    private final RangeSizeCache rangeSizes = new RangeSizeCache();
    private final ReadBuffers buffers = new ReadBuffers();
    private final StoredVersion found = new StoredVersion();
    private final byte[] revisionKey = new byte[Records.TOMBSTONE_KEY_BYTES];
    private final byte[] trailer = new byte[Records.TRAILER_BYTES];

    private StoreCounters counters = new StoreCounters();
    private View lastWrittenView;
    private long revision;
    private long compactedRevision;
    private SkippedRevisions skipped;
    private KeyCounts counts;
    private ChangeBatch changeBatch;
    private int changeCount;
    private boolean isLargeWrite;

    /**
     * The last version read from disk, cached because a conditional write reads its key several times. Cleared when the
     * database changes.
     */
    private @Nullable LastRead lastRead;

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record LastRead(byte[] keyValue, int sub) {}

    /**
     * Creates a writer that continues from the state stored in the database.
     *
     * @param state the stored revision and applied index
     * @param batch the pending RocksDB batch, which the unversioned tables share
     * @param tables the in-memory tables for the first view; see {@link #finishBatchAndCreateView}
     */
    public MvccWriter(
            KvDatabase db,
            KvOptions options,
            StoreState state,
            BatchBuffer batch,
            LeaseAttachmentListener attachments,
            KeyUsageTracker usageTracker,
            List<Object> tables) {
        this.db = db;
        this.batch = batch;
        this.attachments = attachments;
        this.usageTracker = usageTracker;
        cache = new KeyMetadataCache(options.keyCacheBytes());
        revision = state.revision();
        compactedRevision = state.compactedRevision();
        skipped = state.skipped();
        counts = readKeyCounts();
        lastWrittenView = new View(db, state, counts, hot, tables);
        changeBatch = new ChangeBatch(revision);
    }

    /** Counts further operations in {@code shared}, which outlives this writer when a snapshot is installed. */
    public void setCounters(StoreCounters shared) {
        counters = shared;
    }

    /** Returns the counters of operations. */
    public StoreCounters counters() {
        return counters;
    }

    /** Returns the read view as of the last complete batch that was written to RocksDB. */
    public View lastWrittenView() {
        return lastWrittenView;
    }

    public boolean hasPendingChanges() {
        return !pending.isEmpty() || revision != lastWrittenView.state().revision();
    }

    /** Returns the latest revision, including the write in progress if it has changed a key. */
    @Override
    public long revision() {
        return changeCount > 0 ? revision + 1 : revision;
    }

    @Override
    public long compactedRevision() {
        return compactedRevision;
    }

    @Override
    public SkippedRevisions skippedRevisions() {
        return skipped;
    }

    /** Starts a write, whose changes share one revision. */
    public void beginWrite() {
        changeCount = 0;
    }

    /** Starts a write that may reach RocksDB in several batches. No changes of earlier writes may be pending. */
    public void beginLargeWrite() {
        changeCount = 0;
        isLargeWrite = true;
    }

    /** Ends a write. Returns the revision after it. */
    public long endWrite() {
        if (changeCount > 0) {
            revision++;
            changeCount = 0;
        }
        isLargeWrite = false;
        return revision;
    }

    /** Puts a key. The store keeps the key array, and copies the value. */
    public void put(byte[] key, ByteString value, long lease) {
        int valueLength = value.size();
        counters.add(StoreCounters.Kind.PUTS, 1);
        counters.add(StoreCounters.Kind.PUT_BYTES, (long) key.length + valueLength);
        if (usageTracker.isTracked(key)) {
            long before = get(key, 0, true, found) ? found.valueLength() : -1;
            usageTracker.onPut(key, value, before);
        }
        long main = revision + 1;
        int sub = changeCount++;
        PendingVersion change = pendingVersionOf(key);
        long prevMain = change.isLive() ? change.mod : 0;
        int prevSub = change.isLive() ? change.sub : 0;
        if (change.lease != lease) {
            attachments.onLeaseChanged(key, change.lease, lease);
        }
        long create = change.isLive() ? change.create : main;
        long version = change.isLive() ? change.version + 1 : 1;
        byte[] keyValue = Records.encodeKeyValue(key, create, main, version, value, lease);
        linkToPreviousVersion(key, change, main, PastVersionReader.shouldIndexPrevious(version, valueLength));
        change.set(keyValue, create, main, sub, version, valueLength, lease);
        Records.revisionKey(revisionKey, main, sub);
        putChangeRecord(Records.REVISION_KEY_BYTES, keyValue);
        changeBatch.add(new Change(key, keyValue, main, false, prevMain, prevSub));
        flushIfLarge();
    }

    /** Deletes the live keys of a range in key order, and returns their number. */
    public long delete(KeyRange range) {
        counters.add(StoreCounters.Kind.DELETES, 1);
        if (range.isSingle()) {
            if (!get(range.from(), 0, false, found)) {
                return 0;
            }
            deleteExistingKey(range.from());
            return 1;
        }
        long deleted = 0;
        KeyRange remaining = range;
        List<byte[]> keys = nextKeysToDelete(remaining);
        while (!keys.isEmpty()) {
            deleteExistingKeys(keys);
            deleted += keys.size();
            remaining = remaining.after(keys.get(keys.size() - 1));
            keys = keys.size() < DELETE_BATCH_SIZE ? List.of() : nextKeysToDelete(remaining);
        }
        return deleted;
    }

    private List<byte[]> nextKeysToDelete(KeyRange range) {
        List<byte[]> keys = new ArrayList<>();
        scan(range, 0, false, version -> {
            keys.add(version.key());
            return keys.size() < DELETE_BATCH_SIZE;
        });
        return keys;
    }

    /** Deletes keys that are live, one change each in the given order. */
    public void deleteExistingKeys(List<byte[]> keys) {
        for (byte[] key : keys) {
            deleteExistingKey(key);
        }
    }

    private void deleteExistingKey(byte[] key) {
        if (usageTracker.isTracked(key) && get(key, 0, true, found)) {
            usageTracker.onDelete(key, found.valueLength());
        }
        long main = revision + 1;
        int sub = changeCount++;
        PendingVersion change = pendingVersionOf(key);
        linkToPreviousVersion(key, change, main, true);
        if (change.lease != 0) {
            attachments.onLeaseChanged(key, change.lease, 0);
        }
        Records.revisionKey(revisionKey, main, sub);
        revisionKey[Records.REVISION_KEY_BYTES] = 't';
        byte[] tombstone = Records.encodeKeyValue(key, 0, 0, 0, ByteString.EMPTY, 0);
        putChangeRecord(Records.TOMBSTONE_KEY_BYTES, tombstone);
        changeBatch.add(new Change(key, tombstone, main, true, change.mod, change.sub));
        change.delete();
        flushIfLarge();
    }

    /**
     * Imports a change from a backup with its original revision and version. Changes must arrive in revision order, and
     * may have gaps from compaction. Watchers are not notified.
     *
     * @param keyValue the serialized {@code mvccpb.KeyValue}; the store keeps the array
     * @return the key's lease; 0 for none
     */
    public long importChange(Revision original, boolean isDeletion, byte[] keyValue) {
        StoredVersion imported = new StoredVersion();
        imported.parseFrom(keyValue, 0, keyValue.length, original.sub(), false);
        byte[] key = imported.key();
        PendingVersion change = pendingVersionOf(key);
        linkToPreviousVersion(
                key,
                change,
                original.main(),
                isDeletion || PastVersionReader.shouldIndexPrevious(imported.version(), imported.valueLength()));
        if (change.lease != imported.lease()) {
            attachments.onLeaseChanged(key, change.lease, imported.lease());
        }
        Records.revisionKey(revisionKey, original.main(), original.sub());
        if (isDeletion) {
            revisionKey[Records.REVISION_KEY_BYTES] = 't';
            change.delete();
        } else {
            change.set(
                    keyValue,
                    imported.createRevision(),
                    original.main(),
                    original.sub(),
                    imported.version(),
                    imported.valueLength(),
                    imported.lease());
        }
        putChangeRecord(isDeletion ? Records.TOMBSTONE_KEY_BYTES : Records.REVISION_KEY_BYTES, keyValue);
        revision = original.main();
        return imported.lease();
    }

    /** Advances to at least the given revision during a restore, where the backup may have no record of it. */
    public void advanceRevisionForRestore(long reached) {
        revision = Math.max(revision, reached);
    }

    /** Advances to a revision, if it is higher. Unlike after a restore, no write was lost, so watchers continue. */
    public void advanceRevisionTo(long target) {
        if (target > revision) {
            revision = target;
            changeBatch.skipTo(revision);
        }
    }

    /**
     * Skips the next {@code count} revisions permanently. This extends a provisional range of skipped revisions, and
     * replaces any other.
     */
    public void skipRevisions(long count, boolean isProvisional) {
        if (count > 0) {
            skipped = new SkippedRevisions(
                    skipped.isProvisional() ? skipped.after() : revision, revision + count, isProvisional);
            revision += count;
            changeBatch.skipTo(revision);
        }
    }

    /**
     * Writes part of a large write to RocksDB when its batch is full. Readers do not see the changes until the next
     * view is published.
     */
    private void flushIfLarge() {
        if (isLargeWrite && (batch.sizeBytes() > MAX_BATCH_BYTES || pending.size() > MAX_PENDING)) {
            flushBatch();
        }
    }

    private void flushBatch() {
        writePendingToBatch();
        db.write(batch);
        batch.clear();
        pending.clear();
        lastRead = null;
        attachments.onBatchWritten();
    }

    /**
     * Rolls back a large write that a crash interrupted, by undoing all changes above the stored revision. Changes are
     * undone newest first, each atomically with its record, so another crash during the rollback is safe.
     */
    public void rollBackUnfinishedWrite() {
        byte[] reached = Records.revisionKey(revision + 1, 0);
        StoredVersion change = new StoredVersion();
        boolean any = false;
        try (RocksIterator changed = db.iterator(Family.REV, null)) {
            for (changed.seekToLast(); db.isIteratorValid(changed); changed.prev()) {
                byte[] record = changed.key();
                if (Arrays.compareUnsigned(record, reached) < 0) {
                    break;
                }
                any = true;
                byte[] value = changed.value();
                change.parseFrom(value, 0, value.length - Records.TRAILER_BYTES, 0, false);
                restorePreviousVersion(
                        change.key(),
                        Records.previousRevision(value, value.length),
                        Records.previousSubRevision(value, value.length));
                batch.delete(Family.REV, record, record.length);
                if (batch.sizeBytes() > MAX_BATCH_BYTES || pending.size() > MAX_PENDING) {
                    flushBatch();
                }
            }
        }
        if (any) {
            flushBatch();
            lastWrittenView.release();
            lastWrittenView = new View(db, lastWrittenView.state(), counts, hot, lastWrittenView.inMemoryTables());
        }
    }

    /** Makes the version at {@code main.sub} the key's latest again, or deletes the key if {@code main} is 0. */
    private void restorePreviousVersion(byte[] key, long main, int sub) {
        PendingVersion current = pendingVersionOf(key);
        long lease = current.lease;
        if (main == 0) {
            current.delete();
        } else {
            byte[] historyKey = Records.historyKey(key, main, sub);
            batch.delete(Family.HISTORY, historyKey, historyKey.length);
            buffers.readVersionAtRevision(db, null, main, sub, found);
            current.set(
                    found.toBytes(),
                    found.createRevision(),
                    main,
                    sub,
                    found.version(),
                    found.valueLength(),
                    found.lease());
        }
        if (lease != current.lease) {
            attachments.onLeaseChanged(key, lease, current.lease);
        }
    }

    /**
     * Links the next change record to the key's current version, if any, and adds that version to the history index if
     * requested.
     */
    private void linkToPreviousVersion(byte[] key, PendingVersion previous, long endMain, boolean isIndexed) {
        Records.writeTrailer(
                trailer, previous.isLive() ? previous.mod : 0, previous.isLive() ? previous.sub : 0, isIndexed);
        if (previous.isLive() && isIndexed) {
            batch.put(Family.HISTORY, Records.historyKey(key, previous.mod, previous.sub), Records.encodeLong(endMain));
        }
    }

    private void putChangeRecord(int keyLength, byte[] keyValue) {
        batch.beginPut(Family.REV, revisionKey, keyLength, keyValue.length + trailer.length);
        batch.appendValueBytes(keyValue, 0, keyValue.length);
        batch.appendValueBytes(trailer, 0, trailer.length);
    }

    /** Returns the pending state of a key, initialized from its version in RocksDB on first use. */
    private PendingVersion pendingVersionOf(byte[] key) {
        return pending.computeIfAbsent(key, this::loadStoredVersion);
    }

    private PendingVersion loadStoredVersion(byte[] key) {
        KeyMetadataCache.KeyHash keyHash = cache.hashOf(key);
        if (cache.find(keyHash)) {
            return new PendingVersion(
                    keyHash, cache.createRevision(), cache.modRevision(), cache.version(), cache.subRevision(), 0);
        }
        if (absent.find(keyHash)) {
            return new PendingVersion(keyHash);
        }
        if (buffers.readCached(hot, key, Long.MAX_VALUE, found) || readStoredVersion(key, false, found)) {
            return new PendingVersion(
                    keyHash,
                    found.createRevision(),
                    found.modRevision(),
                    found.version(),
                    found.subRevision(),
                    found.lease());
        }
        return new PendingVersion(keyHash);
    }

    /** Makes everything before a revision unreadable. */
    public void setCompactedRevision(long newCompactedRevision) {
        compactedRevision = newCompactedRevision;
    }

    /**
     * Returns and clears the key changes since the last call. Call this method right after
     * {@link #finishBatchAndCreateView}.
     */
    public ChangeBatch takeChanges() {
        ChangeBatch taken = changeBatch;
        changeBatch = new ChangeBatch(revision);
        return taken;
    }

    /** Adds the latest versions and key counts to the batch, and updates the caches. */
    public void writePendingToBatch() {
        List<KeyCounts.Change> counted = new ArrayList<>();
        for (var entry : pending.entrySet()) {
            PendingVersion change = entry.getValue();
            if (change.isLive() != change.inDatabase) {
                counted.add(new KeyCounts.Change(entry.getKey(), change.isLive() ? 1 : -1));
                rangeSizes.onWritten(entry.getKey(), change.isLive() ? 1 : -1);
            }
        }
        if (!counted.isEmpty()) {
            counts = counts.withChanges(counted, this, batch);
        }
        for (var entry : pending.entrySet()) {
            PendingVersion change = entry.getValue();
            change.writeTo(batch, entry.getKey());
            absent.remove(change.keyHash);
            if (UNCACHED.contains(entry.getKey())) {
                continue;
            }
            if (change.isLive()) {
                hot.put(entry.getKey(), change.serializedKeyValue(), change.sub);
            } else {
                hot.remove(entry.getKey());
                absent.markAbsent(change.keyHash);
            }
            if (change.isLive() && change.lease == 0) {
                cache.put(change.keyHash, change.create, change.mod, change.version, change.sub);
            } else {
                cache.remove(change.keyHash); // The cache cannot store a lease ID, which the next change needs.
            }
        }
    }

    /**
     * Clears the pending changes after their batch was written, and creates a read view of the database.
     *
     * @param tables the current state of the in-memory tables
     * @return the new view, which the caller must publish
     */
    public View finishBatchAndCreateView(StoreState state, List<Object> tables) {
        pending.clear();
        lastRead = null;
        buffers.shrinkOversizedBuffers();
        lastWrittenView = new View(db, state, counts, hot, tables);
        return lastWrittenView;
    }

    @Override
    public boolean get(byte[] key, long at, boolean withValue, StoredVersion target) {
        if (at > 0) {
            return lastWrittenViewReader().get(key, at, withValue, target);
        }
        PendingVersion change = pending.get(key);
        if (change != null) {
            return change.readInto(target);
        }
        if (buffers.readCached(hot, key, Long.MAX_VALUE, target)) {
            return true;
        }
        KeyMetadataCache.KeyHash keyHash = cache.hashOf(key);
        if (absent.find(keyHash)) {
            return false;
        }
        if (readStoredVersion(key, withValue, target)) {
            return true;
        }
        absent.markAbsent(keyHash); // Missing keys are often created or polled next.
        return false;
    }

    private boolean readStoredVersion(byte[] key, boolean withValue, StoredVersion target) {
        LastRead last = lastRead;
        if (last != null) {
            target.parseFrom(last.keyValue, 0, last.keyValue.length, last.sub, false);
            if (target.compareKey(key) == 0) {
                return true;
            }
        }
        boolean isLive = buffers.readLatestVersion(db, null, key, withValue, target);
        if (isLive && !target.isValueOmitted() && target.valueLength() <= Records.MAX_INLINE_VALUE_BYTES) {
            lastRead = new LastRead(target.toBytes(), target.subRevision());
        }
        return isLive;
    }

    @Override
    public void scan(KeyRange range, long at, boolean withValues, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        if (at > 0) {
            lastWrittenViewReader().scan(range, at, withValues, visitor);
            return;
        }
        Iterator<Map.Entry<byte[], PendingVersion>> pendingEntries =
                pendingChangesIn(range).entrySet().iterator();
        StoredVersion stored = new StoredVersion();
        StoredVersion changed = new StoredVersion();
        Map.Entry<byte[], PendingVersion> next = pendingEntries.hasNext() ? pendingEntries.next() : null;
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, null, range.to())) {
            RocksIterator keys = inRange.get();
            keys.seek(range.from());
            boolean hasStored = readStoredVersion(keys, range, withValues, stored);
            while (hasStored || next != null) {
                int order = next == null ? -1 : hasStored ? stored.compareKey(next.getKey()) : 1;
                if (order < 0 && !visitor.visit(stored)) {
                    return;
                }
                if (order >= 0 && next != null) {
                    PendingVersion change = next.getValue();
                    if (change.readInto(changed) && !visitor.visit(changed)) {
                        return;
                    }
                    next = pendingEntries.hasNext() ? pendingEntries.next() : null;
                }
                if (order <= 0) {
                    keys.next();
                    hasStored = readStoredVersion(keys, range, withValues, stored);
                }
            }
        }
    }

    private boolean readStoredVersion(RocksIterator keys, KeyRange range, boolean withValues, StoredVersion stored) {
        if (!db.isIteratorValid(keys)) {
            return false;
        }
        buffers.readLatestVersion(db, null, keys, withValues, stored);
        return stored.isKeyBeforeRangeEnd(range);
    }

    @Override
    public long count(KeyRange range, long at) {
        if (at > 0 || range.isEmpty()) {
            return lastWrittenViewReader().count(range, at);
        }
        long count = counts.count(range, (from, to) -> ViewReader.countKeys(db, null, from, to));
        for (PendingVersion change : pendingChangesIn(range).values()) {
            count += (change.isLive() ? 1 : 0) - (change.inDatabase ? 1 : 0);
        }
        return count;
    }

    @Override
    public boolean isEmpty(KeyRange range) {
        long stored = rangeSizes.sizeOf(range);
        if (stored < 0) {
            boolean isEmpty = KeySpace.super.isEmpty(range);
            if (isEmpty && !range.isEmpty() && pendingChangesIn(range).isEmpty()) {
                rangeSizes.addEmpty(range);
            }
            return isEmpty;
        }
        for (PendingVersion change : pendingChangesIn(range).values()) {
            if (change.isLive()) {
                return false;
            }
            stored -= change.inDatabase ? 1 : 0;
        }
        return stored == 0;
    }

    private NavigableMap<byte[], PendingVersion> pendingChangesIn(KeyRange range) {
        byte[] to = range.to();
        return to == null ? pending.tailMap(range.from(), true) : pending.subMap(range.from(), true, to, false);
    }

    /**
     * Returns a reader that does not see pending changes. Before reading a past revision, the caller must write them to
     * RocksDB.
     */
    private ViewReader lastWrittenViewReader() {
        return new ViewReader(lastWrittenView);
    }

    private KeyCounts readKeyCounts() {
        KeyCounts.Loader loader = new KeyCounts.Loader();
        try (RocksIterator records = db.iterator(Family.COUNT, null)) {
            for (records.seekToFirst(); db.isIteratorValid(records); records.next()) {
                loader.add(records.key(), records.value());
            }
        }
        return loader.load();
    }
}
