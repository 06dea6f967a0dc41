package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.Revision;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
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
 * Writes keys. All changes between two calls of {@link #freeze} form one RocksDB batch, and are visible only through
 * this writer until then. The changes between {@link #beginWrite} and {@link #endWrite} share one revision.
 *
 * <p>A large write is flushed to the database in several batches. Readers see none of them until the last is published.
 * After a crash, the partial write is {@linkplain #takeBackUnfinished rolled back}, so that the command can be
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
    private static final int DELETED_AT_ONCE = 1_000;

    private final KvDatabase db;
    private final BatchBuffer batch;
    private final NavigableMap<byte[], PendingVersion> pending = new TreeMap<>(Arrays::compareUnsigned);
    private final Attachments attachments;
    private final KeyAccount account;
    private final LatestCache cache;

    /** Caches keys that were not found. This cache is separate and small, because most such keys are never created. */
    private final LatestCache absent = new LatestCache(ABSENT_CACHE_BYTES);

    private final HotVersions hot = new HotVersions();
    private final ReadBuffers buffers = new ReadBuffers();
    private final StoredVersion found = new StoredVersion();
    private final byte[] revisionKey = new byte[Records.TOMBSTONE_KEY_BYTES];
    private final byte[] trailer = new byte[Records.TRAILER_BYTES];

    private StoreCounters counters = new StoreCounters();
    private View committed;
    private long revision;
    private long compactedRevision;
    private SkippedRevisions skipped;
    private KeyCounts counts;
    private ChangeBatch made;
    private int changes;
    private boolean alone;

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
     * @param batch the batch for the next commit, which the unversioned tables share
     * @param tables the in-memory tables for the first view; see {@link #freeze}
     */
    public MvccWriter(
            KvDatabase db,
            KvOptions options,
            StoreState state,
            BatchBuffer batch,
            Attachments attachments,
            KeyAccount account,
            List<Object> tables) {
        this.db = db;
        this.batch = batch;
        this.attachments = attachments;
        this.account = account;
        cache = new LatestCache(options.keyCacheBytes());
        revision = state.revision();
        compactedRevision = state.compactedRevision();
        skipped = state.skipped();
        counts = readCounts();
        committed = new View(db, state, counts, hot, tables);
        made = new ChangeBatch(revision);
    }

    /** Counts further operations in {@code shared}, which outlives this writer when a snapshot is installed. */
    public void countIn(StoreCounters shared) {
        counters = shared;
    }

    /** Returns the counters of operations. */
    public StoreCounters counters() {
        return counters;
    }

    /** Returns the read view of the last commit. */
    public View committed() {
        return committed;
    }

    public boolean hasUncommitted() {
        return !pending.isEmpty() || revision != committed.state().revision();
    }

    /** Returns the latest revision, including the write in progress if it has changed a key. */
    @Override
    public long revision() {
        return changes > 0 ? revision + 1 : revision;
    }

    @Override
    public long compactedRevision() {
        return compactedRevision;
    }

    @Override
    public SkippedRevisions skipped() {
        return skipped;
    }

    /** Starts a write, whose changes share one revision. */
    public void beginWrite() {
        changes = 0;
    }

    /** Starts a write that may be flushed in several batches. All earlier writes must be committed. */
    public void beginLargeWrite() {
        changes = 0;
        alone = true;
    }

    /** Ends a write. Returns the revision after it. */
    public long endWrite() {
        if (changes > 0) {
            revision++;
            changes = 0;
        }
        alone = false;
        return revision;
    }

    /** Puts a key. The store keeps the key array, and copies the value. */
    public void put(byte[] key, ByteString value, long lease) {
        int valueLength = value.size();
        counters.add(StoreCounters.Kind.PUTS, 1);
        counters.add(StoreCounters.Kind.PUT_BYTES, (long) key.length + valueLength);
        if (account.has(key)) {
            long before = get(key, 0, true, found) ? found.valueLength() : -1;
            account.put(key, value, before);
        }
        long main = revision + 1;
        int sub = changes++;
        PendingVersion change = change(key);
        long prevMain = change.isLive() ? change.mod : 0;
        int prevSub = change.isLive() ? change.sub : 0;
        if (change.lease != lease) {
            attachments.moved(key, change.lease, lease);
        }
        long create = change.isLive() ? change.create : main;
        long version = change.isLive() ? change.version + 1 : 1;
        byte[] keyValue = Records.keyValue(key, create, main, version, value, lease);
        end(key, change, main, PastVersions.isEntered(version, valueLength));
        change.set(keyValue, create, main, sub, version, valueLength, lease);
        Records.revisionKey(revisionKey, main, sub);
        putChange(Records.REVISION_KEY_BYTES, keyValue);
        made.add(new Change(key, keyValue, main, false, prevMain, prevSub));
        writeIfMuch();
    }

    /** Puts a key whose value is a slice of an array. */
    public void put(byte[] key, byte[] value, int valueOffset, int valueLength, long lease) {
        put(key, ByteString.copyFrom(value, valueOffset, valueLength), lease);
    }

    /** Deletes the live keys of a range in key order, and returns their number. */
    public long delete(KeyRange range) {
        counters.add(StoreCounters.Kind.DELETES, 1);
        if (range.isSingle()) {
            if (!get(range.from(), 0, false, found)) {
                return 0;
            }
            deleteLive(range.from());
            return 1;
        }
        long deleted = 0;
        KeyRange rest = range;
        List<byte[]> keys = firstKeys(rest);
        while (!keys.isEmpty()) {
            deleteLive(keys);
            deleted += keys.size();
            rest = rest.behind(keys.get(keys.size() - 1));
            keys = keys.size() < DELETED_AT_ONCE ? List.of() : firstKeys(rest);
        }
        return deleted;
    }

    private List<byte[]> firstKeys(KeyRange range) {
        List<byte[]> keys = new ArrayList<>();
        scan(range, 0, false, version -> {
            keys.add(version.key());
            return keys.size() < DELETED_AT_ONCE;
        });
        return keys;
    }

    /** Deletes keys that are live, one change each in the given order. */
    public void deleteLive(List<byte[]> keys) {
        for (byte[] key : keys) {
            deleteLive(key);
        }
    }

    private void deleteLive(byte[] key) {
        if (account.has(key) && get(key, 0, true, found)) {
            account.deleted(key, found.valueLength());
        }
        long main = revision + 1;
        int sub = changes++;
        PendingVersion change = change(key);
        end(key, change, main, true);
        if (change.lease != 0) {
            attachments.moved(key, change.lease, 0);
        }
        Records.revisionKey(revisionKey, main, sub);
        revisionKey[Records.REVISION_KEY_BYTES] = 't';
        byte[] tombstone = Records.keyValue(key, 0, 0, 0, ByteString.EMPTY, 0);
        putChange(Records.TOMBSTONE_KEY_BYTES, tombstone);
        made.add(new Change(key, tombstone, main, true, change.mod, change.sub));
        change.delete();
        writeIfMuch();
    }

    /**
     * Imports a change from a backup with its original revision and version. Changes must arrive in revision order, and
     * may have gaps from compaction. Watchers are not notified.
     *
     * @param keyValue the serialized {@code mvccpb.KeyValue}; the store keeps the array
     * @return the key's lease; 0 for none
     */
    public long adopt(Revision made, boolean isDeletion, byte[] keyValue) {
        StoredVersion adopted = new StoredVersion();
        adopted.read(keyValue, 0, keyValue.length, made.sub(), false);
        byte[] key = adopted.key();
        PendingVersion change = change(key);
        end(key, change, made.main(), isDeletion || PastVersions.isEntered(adopted.version(), adopted.valueLength()));
        if (change.lease != adopted.lease()) {
            attachments.moved(key, change.lease, adopted.lease());
        }
        Records.revisionKey(revisionKey, made.main(), made.sub());
        if (isDeletion) {
            revisionKey[Records.REVISION_KEY_BYTES] = 't';
            change.delete();
        } else {
            change.set(
                    keyValue,
                    adopted.createRevision(),
                    made.main(),
                    made.sub(),
                    adopted.version(),
                    adopted.valueLength(),
                    adopted.lease());
        }
        putChange(isDeletion ? Records.TOMBSTONE_KEY_BYTES : Records.REVISION_KEY_BYTES, keyValue);
        revision = made.main();
        return adopted.lease();
    }

    /** Advances to at least the given revision during a restore, where the backup may have no record of it. */
    public void skipTo(long reached) {
        revision = Math.max(revision, reached);
    }

    /** Advances to a revision, if it is higher. Unlike after a restore, no write was lost, so watchers continue. */
    public void advanceTo(long target) {
        if (target > revision) {
            revision = target;
            made.skipTo(revision);
        }
    }

    /**
     * Skips the next {@code count} revisions permanently. This extends a provisional range of skipped revisions, and
     * replaces any other.
     */
    public void skip(long count, boolean isProvisional) {
        if (count > 0) {
            skipped = new SkippedRevisions(
                    skipped.isProvisional() ? skipped.after() : revision, revision + count, isProvisional);
            revision += count;
            made.skipTo(revision);
        }
    }

    /**
     * Flushes a large write to the database when its batch is full. Readers do not see the changes until the commit.
     */
    private void writeIfMuch() {
        if (alone && (batch.sizeBytes() > MAX_BATCH_BYTES || pending.size() > MAX_PENDING)) {
            writeNow();
        }
    }

    private void writeNow() {
        write();
        db.write(batch);
        batch.clear();
        pending.clear();
        lastRead = null;
        attachments.written();
    }

    /**
     * Rolls back a large write that a crash interrupted, by undoing all changes above the stored revision. Changes are
     * undone newest first, each atomically with its record, so another crash during the rollback is safe.
     */
    public void takeBackUnfinished() {
        byte[] reached = Records.revisionKey(revision + 1, 0);
        StoredVersion change = new StoredVersion();
        boolean any = false;
        try (RocksIterator changed = db.iterator(Family.REV, null)) {
            for (changed.seekToLast(); db.isValid(changed); changed.prev()) {
                byte[] record = changed.key();
                if (Arrays.compareUnsigned(record, reached) < 0) {
                    break;
                }
                any = true;
                byte[] value = changed.value();
                change.read(value, 0, value.length - Records.TRAILER_BYTES, 0, false);
                takeBack(change.key(), Records.endedMain(value, value.length), Records.endedSub(value, value.length));
                batch.delete(Family.REV, record, record.length);
                if (batch.sizeBytes() > MAX_BATCH_BYTES || pending.size() > MAX_PENDING) {
                    writeNow();
                }
            }
        }
        if (any) {
            writeNow();
            committed.release();
            committed = new View(db, committed.state(), counts, hot, committed.tables());
        }
    }

    /** Makes the version at {@code main.sub} the key's latest again, or deletes the key if {@code main} is 0. */
    private void takeBack(byte[] key, long main, int sub) {
        PendingVersion now = change(key);
        long lease = now.lease;
        if (main == 0) {
            now.delete();
        } else {
            byte[] historyKey = Records.historyKey(key, main, sub);
            batch.delete(Family.HISTORY, historyKey, historyKey.length);
            buffers.change(db, null, main, sub, found);
            now.set(
                    found.toBytes(),
                    found.createRevision(),
                    main,
                    sub,
                    found.version(),
                    found.valueLength(),
                    found.lease());
        }
        if (lease != now.lease) {
            attachments.moved(key, lease, now.lease);
        }
    }

    /**
     * Links the next change record to the key's current version, if any, and adds that version to the history index if
     * requested.
     */
    private void end(byte[] key, PendingVersion ended, long endMain, boolean isEntered) {
        Records.trailer(trailer, ended.isLive() ? ended.mod : 0, ended.isLive() ? ended.sub : 0, isEntered);
        if (ended.isLive() && isEntered) {
            batch.put(Family.HISTORY, Records.historyKey(key, ended.mod, ended.sub), Records.longValue(endMain));
        }
    }

    private void putChange(int keyLength, byte[] keyValue) {
        batch.putHeader(Family.REV, revisionKey, keyLength, keyValue.length + trailer.length);
        batch.append(keyValue, 0, keyValue.length);
        batch.append(trailer, 0, trailer.length);
    }

    /** Returns the pending state of a key, initialized from its committed version on first use. */
    private PendingVersion change(byte[] key) {
        return pending.computeIfAbsent(key, this::committedVersion);
    }

    private PendingVersion committedVersion(byte[] key) {
        LatestCache.Name name = cache.nameOf(key);
        if (cache.find(name)) {
            return new PendingVersion(
                    name, cache.createRevision(), cache.modRevision(), cache.version(), cache.sub(), 0);
        }
        if (absent.find(name)) {
            return new PendingVersion(name);
        }
        if (buffers.hot(hot, key, Long.MAX_VALUE, found) || readStored(key, false, found)) {
            return new PendingVersion(
                    name, found.createRevision(), found.modRevision(), found.version(), found.sub(), found.lease());
        }
        return new PendingVersion(name);
    }

    /** Makes everything before a revision unreadable. */
    public void compact(long newCompactedRevision) {
        compactedRevision = newCompactedRevision;
    }

    /** Returns and clears the key changes since the last call. Call this method right after {@link #freeze}. */
    public ChangeBatch takeChanges() {
        ChangeBatch taken = made;
        made = new ChangeBatch(revision);
        return taken;
    }

    /** Adds the latest versions and key counts to the batch, and updates the caches. */
    public void write() {
        List<KeyCounts.Change> counted = new ArrayList<>();
        for (var entry : pending.entrySet()) {
            PendingVersion change = entry.getValue();
            if (change.isLive() != change.inDatabase) {
                counted.add(new KeyCounts.Change(entry.getKey(), change.isLive() ? 1 : -1));
            }
        }
        if (!counted.isEmpty()) {
            counts = counts.after(counted, this, batch);
        }
        for (var entry : pending.entrySet()) {
            PendingVersion change = entry.getValue();
            change.writeTo(batch, entry.getKey());
            absent.remove(change.name);
            if (change.isLive()) {
                hot.put(entry.getKey(), change.bytes(), change.sub);
            } else {
                hot.remove(entry.getKey());
            }
            if (change.isLive() && change.lease == 0) {
                cache.put(change.name, change.create, change.mod, change.version, change.sub);
            } else {
                cache.remove(change.name); // The cache cannot store a lease ID, which the next change needs.
            }
        }
    }

    /**
     * Clears the pending changes after their batch was written, and creates a read view of the database.
     *
     * @param tables the current state of the in-memory tables
     * @return the new view, which the caller must publish
     */
    public View freeze(StoreState state, List<Object> tables) {
        pending.clear();
        lastRead = null;
        buffers.trim();
        committed = new View(db, state, counts, hot, tables);
        return committed;
    }

    @Override
    public boolean get(byte[] key, long at, boolean withValue, StoredVersion target) {
        if (at > 0) {
            return past().get(key, at, withValue, target);
        }
        PendingVersion change = pending.get(key);
        if (change != null) {
            return change.read(target);
        }
        if (buffers.hot(hot, key, Long.MAX_VALUE, target)) {
            return true;
        }
        LatestCache.Name name = cache.nameOf(key);
        if (absent.find(name)) {
            return false;
        }
        if (readStored(key, withValue, target)) {
            return true;
        }
        absent.putAbsent(name); // Missing keys are often created or polled next.
        return false;
    }

    private boolean readStored(byte[] key, boolean withValue, StoredVersion target) {
        LastRead last = lastRead;
        if (last != null) {
            target.read(last.keyValue, 0, last.keyValue.length, last.sub, false);
            if (target.compareKey(key) == 0) {
                return true;
            }
        }
        boolean isLive = buffers.latest(db, null, key, withValue, target);
        if (isLive && !target.isValueElsewhere() && target.valueLength() <= Records.MAX_INLINE_VALUE_BYTES) {
            lastRead = new LastRead(target.toBytes(), target.sub());
        }
        return isLive;
    }

    @Override
    public void scan(KeyRange range, long at, boolean withValues, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        if (at > 0) {
            past().scan(range, at, withValues, visitor);
            return;
        }
        Iterator<Map.Entry<byte[], PendingVersion>> mine =
                pendingIn(range).entrySet().iterator();
        StoredVersion stored = new StoredVersion();
        StoredVersion changed = new StoredVersion();
        Map.Entry<byte[], PendingVersion> next = mine.hasNext() ? mine.next() : null;
        try (BoundedIterator inRange = new BoundedIterator(db, Family.KEY, null, range.to())) {
            RocksIterator keys = inRange.get();
            keys.seek(range.from());
            boolean hasStored = readStored(keys, range, withValues, stored);
            while (hasStored || next != null) {
                int order = next == null ? -1 : hasStored ? stored.compareKey(next.getKey()) : 1;
                if (order < 0 && !visitor.visit(stored)) {
                    return;
                }
                if (order >= 0 && next != null) {
                    PendingVersion change = next.getValue();
                    if (change.read(changed) && !visitor.visit(changed)) {
                        return;
                    }
                    next = mine.hasNext() ? mine.next() : null;
                }
                if (order <= 0) {
                    keys.next();
                    hasStored = readStored(keys, range, withValues, stored);
                }
            }
        }
    }

    private boolean readStored(RocksIterator keys, KeyRange range, boolean withValues, StoredVersion stored) {
        if (!db.isValid(keys)) {
            return false;
        }
        buffers.latest(db, null, keys, withValues, stored);
        return stored.isInside(range);
    }

    @Override
    public long count(KeyRange range, long at) {
        if (at > 0 || range.isEmpty()) {
            return past().count(range, at);
        }
        long count = counts.count(range, (from, to) -> ViewReader.countKeys(db, null, from, to));
        for (PendingVersion change : pendingIn(range).values()) {
            count += (change.isLive() ? 1 : 0) - (change.inDatabase ? 1 : 0);
        }
        return count;
    }

    private NavigableMap<byte[], PendingVersion> pendingIn(KeyRange range) {
        byte[] to = range.to();
        return to == null ? pending.tailMap(range.from(), true) : pending.subMap(range.from(), true, to, false);
    }

    /**
     * Returns a reader of the committed state. Before reading a past revision, the caller must commit pending changes.
     */
    private ViewReader past() {
        return new ViewReader(committed);
    }

    private KeyCounts readCounts() {
        KeyCounts.Loader loader = new KeyCounts.Loader();
        try (RocksIterator records = db.iterator(Family.COUNT, null)) {
            for (records.seekToFirst(); db.isValid(records); records.next()) {
                loader.add(records.key(), records.value());
            }
        }
        return loader.load();
    }
}
