package io.fairlead.kv.rocks;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KvOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksObject;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A RocksDB instance with the store's column families. Its write-ahead log is disabled, because the Raft log serves as
 * one. All families are flushed atomically, so a crash leaves the state after some complete batch.
 *
 * <p><b>Threads:</b> any thread may read; one at a time may write each family. The database is reference-counted
 * ({@link #retain}, {@link #release}).
 */
public final class KvDatabase {
    private static final Logger LOG = LoggerFactory.getLogger(KvDatabase.class);
    private static final Family[] FAMILIES = Family.values();
    private static final double KEY_FILTER_SHARE = 0.01;
    private static final long ARENA_BLOCK_BYTES = 32 << 10;
    private static final int TEN_YEARS_IN_SECONDS = 10 * 365 * 24 * 60 * 60;

    static {
        NativeLibrary.load();
    }

    private final List<RocksObject> owned = new ArrayList<>();
    private final AtomicInteger references = new AtomicInteger(1);
    private final Map<Runnable, Long> abortableReads = new ConcurrentHashMap<>();
    private final Path directory;
    private final RocksDB db;
    private final List<ColumnFamilyHandle> handles;
    private final int[] familyIds = new int[FAMILIES.length];
    private final WriteOptions writeOptions;
    private final ReadOptions newest;
    private final ReadOptions persisted;
    private final ReadOptions uncached;
    private final long largeMemtableBytes;
    private volatile boolean obsolete;
    private volatile boolean isCorrupt;

    private KvDatabase(Path directory, KvOptions options) throws RocksDBException {
        this.directory = directory;
        largeMemtableBytes = options.memtableBytes();
        LRUCache cache = registerForClose(new LRUCache(options.blockCacheBytes()));
        BloomFilter filter = registerForClose(new BloomFilter(10));
        DBOptions dbOptions = registerForClose(new DBOptions())
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                // Otherwise each file that is being written takes 35 MiB, which can fill a small volume.
                .setAllowFAllocate(false)
                .setMaxBackgroundJobs(2)
                .setMaxOpenFiles(512)
                .setKeepLogFileNum(4)
                .setMaxLogFileSize(1 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setAvoidFlushDuringShutdown(true);
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, registerForClose(new ColumnFamilyOptions())));
        for (Family family : FAMILIES) {
            descriptors.add(new ColumnFamilyDescriptor(family.columnName(), familyOptions(family, cache, filter)));
        }
        handles = new ArrayList<>();
        try {
            db = RocksDB.open(dbOptions, directory.toString(), descriptors, handles);
        } catch (RocksDBException e) {
            closeNativeResources();
            throw e;
        }
        for (Family family : FAMILIES) {
            familyIds[family.slot()] = handleOf(family).getID();
        }
        writeOptions = registerForClose(new WriteOptions()).setDisableWAL(true);
        newest = registerForClose(new ReadOptions());
        persisted = registerForClose(new ReadOptions()).setReadTier(ReadTier.PERSISTED_TIER);
        uncached = registerForClose(new ReadOptions()).setFillCache(false);
    }

    /** Opens a database, or makes an empty one. */
    public static KvDatabase open(Path directory, KvOptions options) {
        try {
            return new KvDatabase(directory, options);
        } catch (RocksDBException e) {
            throw new StorageException("cannot open " + directory, e);
        }
    }

    /**
     * Returns whether a family has a Bloom filter. Creating a key or lease first looks it up, which would otherwise
     * search every memtable and level.
     */
    private static boolean hasBloomFilter(Family family) {
        return family == Family.KEY || family == Family.LEASE;
    }

    private long memtableBytes(Family family) {
        return family == Family.REV || family == Family.KEY ? largeMemtableBytes : largeMemtableBytes / 2;
    }

    private ColumnFamilyOptions familyOptions(Family family, LRUCache cache, BloomFilter filter) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(8 << 10)
                .setFormatVersion(6);
        if (hasBloomFilter(family)) {
            table.setFilterPolicy(filter);
        }
        return registerForClose(family == Family.REV ? appendOnlyOptions() : new ColumnFamilyOptions())
                .setTableFormatConfig(table)
                .setMemtableWholeKeyFiltering(hasBloomFilter(family))
                .setMemtablePrefixBloomSizeRatio(hasBloomFilter(family) ? KEY_FILTER_SHARE : 0)
                .setWriteBufferSize(memtableBytes(family))
                .setMaxWriteBufferNumber(4)
                // Arena blocks are small, because a whole block counts toward the quota once it is allocated.
                .setArenaBlockSize(ARENA_BLOCK_BYTES)
                .setTargetFileSizeBase(32L << 20)
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(CompressionType.NO_COMPRESSION);
    }

    /**
     * Returns the options for a family that is written in key order, whose files can move to the last level unchanged.
     * They delay bottommost compaction, which would otherwise rewrite those files when a snapshot is released.
     */
    private static ColumnFamilyOptions appendOnlyOptions() {
        Properties withoutSetter = new Properties();
        withoutSetter.setProperty("bottommost_file_compaction_delay", Integer.toString(TEN_YEARS_IN_SECONDS));
        return requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(withoutSetter));
    }

    public Path directory() {
        return directory;
    }

    /** An empty batch for this database. */
    public BatchBuffer newBatch() {
        return new BatchBuffer(familyIds, 64 << 10);
    }

    /** Writes a batch atomically. */
    public void write(BatchBuffer batch) {
        try (WriteBatch nativeBatch = new WriteBatch(batch.toBytes())) {
            db.write(writeOptions, nativeBatch);
        } catch (RocksDBException e) {
            throw new StorageException("cannot write to " + directory, e);
        }
    }

    /**
     * Reads a value into {@code target}, truncating it if the array is too short.
     *
     * @param readOptions the read options that select a snapshot; null reads the latest state
     * @return the value's full length; negative if the key does not exist
     */
    public int get(Family family, @Nullable ReadOptions readOptions, byte[] key, int length, byte[] target) {
        try {
            return db.get(
                    handleOf(family),
                    readOptions == null ? newest : readOptions,
                    key,
                    0,
                    length,
                    target,
                    0,
                    target.length);
        } catch (RocksDBException e) {
            throw recordReadFailure(e);
        }
    }

    /** Reads a value; null if there is none. */
    public byte @Nullable [] get(Family family, byte[] key) {
        try {
            return db.get(handleOf(family), newest, key);
        } catch (RocksDBException e) {
            throw recordReadFailure(e);
        }
    }

    /** Reads a value from the flushed files only, ignoring memtables. Returns null if there is none. */
    public byte @Nullable [] getPersisted(Family family, byte[] key) {
        try {
            return db.get(handleOf(family), persisted, key);
        } catch (RocksDBException e) {
            throw recordReadFailure(e);
        }
    }

    /** Opens an iterator over a column family. The caller must close it. */
    public RocksIterator iterator(Family family, @Nullable ReadOptions readOptions) {
        return db.newIterator(handleOf(family), readOptions == null ? newest : readOptions);
    }

    /**
     * Opens an iterator that does not fill the block cache, for data that is read only once. The caller must close it.
     */
    public RocksIterator uncachedIterator(Family family) {
        return iterator(family, uncached);
    }

    /**
     * Returns whether an iterator is positioned on a record. Throws on a read error, so that it is not mistaken for the
     * end of the data.
     */
    public boolean isIteratorValid(RocksIterator iterator) {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            throw recordReadFailure(e);
        }
    }

    private StorageException recordReadFailure(RocksDBException failure) {
        StorageException exception = new StorageException("cannot read from " + directory, failure);
        if (exception.isCorruption()) {
            markCorrupt();
        }
        return exception;
    }

    /** Records that a corrupt database file was detected. */
    public void markCorrupt() {
        isCorrupt = true;
    }

    /** Returns whether a corrupt database file has been detected. */
    public boolean isCorrupt() {
        return isCorrupt;
    }

    /** Takes a RocksDB snapshot, which must be released with {@link #releaseSnapshot}. */
    public Snapshot snapshot() {
        return db.getSnapshot();
    }

    public void releaseSnapshot(Snapshot snapshot) {
        db.releaseSnapshot(snapshot);
    }

    /**
     * Flushes the memtables of all column families atomically.
     *
     * @param wait whether to return only after all earlier writes are on disk
     */
    public void flush(boolean wait) {
        requestFlush(wait);
        if (!wait) {
            return;
        }
        // If an earlier flush is still running, RocksDB 11.8 may wait only for that one: AtomicFlushMemTables pairs the
        // families with the memtable IDs of other families. Each call does wait for at least the oldest pending flush,
        // so one more for each pending memtable is enough, even if other threads keep writing.
        for (long left = pendingMemtables(); left > 0; left = Math.min(left - 1, pendingMemtables())) {
            requestFlush(true);
        }
    }

    private long pendingMemtables() {
        return sumProperty("rocksdb.num-immutable-mem-table");
    }

    private void requestFlush(boolean wait) {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(wait).setAllowWriteStall(false)) {
            db.flush(options, handles);
        } catch (RocksDBException e) {
            throw new StorageException("cannot flush " + directory, e);
        }
    }

    /** Copies the current state to a new directory, using hard links where possible. */
    public void checkpoint(Path target) {
        flush(true); // The checkpoint's own flush can return too early, and the copy would lack the last writes.
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw new StorageException("cannot create a checkpoint of " + directory, e);
        }
    }

    /** Returns the sum of a numeric RocksDB property over all column families. */
    public long sumProperty(String name) {
        try {
            long sum = 0;
            for (ColumnFamilyHandle handle : handles) {
                sum += db.getLongProperty(handle, name);
            }
            return sum;
        } catch (RocksDBException e) {
            throw new StorageException("cannot read " + name + " of " + directory, e);
        }
    }

    /** Returns the total size of the database's files and memtables. */
    public long sizeBytes() {
        return sumProperty("rocksdb.total-sst-files-size") + sumProperty("rocksdb.size-all-mem-tables");
    }

    /**
     * Estimates the size of the data that is neither overwritten nor deleted. Excludes each memtable's Bloom filter and
     * its newest arena block, which may be nearly empty and whose allocation depends on the writing thread.
     */
    public long liveBytes() {
        // Retry if a flush moves data between the two measurements. Missing that data could wrongly clear a NOSPACE
        // alarm.
        long files = sumProperty("rocksdb.estimate-live-data-size");
        while (true) {
            long tables = memoryTableBytes();
            long filesAfter = sumProperty("rocksdb.estimate-live-data-size");
            if (filesAfter == files) {
                return files + tables;
            }
            files = filesAfter;
        }
    }

    private long memoryTableBytes() {
        long bytes = 0;
        try {
            for (Family family : FAMILIES) {
                long table = db.getLongProperty(handleOf(family), "rocksdb.size-all-mem-tables");
                long filterBytes = hasBloomFilter(family) ? (long) (memtableBytes(family) * KEY_FILTER_SHARE) : 0;
                table -= table > filterBytes ? filterBytes : 0;
                bytes += table > ARENA_BLOCK_BYTES ? table - ARENA_BLOCK_BYTES : table;
            }
            return bytes;
        } catch (RocksDBException e) {
            throw new StorageException("cannot read the size of " + directory, e);
        }
    }

    /** Returns the RocksDB sequence number of the latest write. */
    public long newestSequence() {
        return db.getLatestSequenceNumber();
    }

    /** Returns whether an open snapshot predates a sequence number, and so keeps the data deleted there on disk. */
    public boolean hasSnapshotBefore(long sequence) {
        try {
            long oldest = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
            return oldest > 0 && oldest < sequence;
        } catch (RocksDBException e) {
            throw new StorageException("cannot check for reads in progress in the RocksDB database " + directory, e);
        }
    }

    /** Returns the callbacks that abort long-running reads, each with the sequence number of its read's snapshot. */
    public Map<Runnable, Long> abortableReads() {
        return abortableReads;
    }

    /** Runs a full RocksDB compaction, which drops deleted data from the files. This can take a long time. */
    public void compactFiles() {
        try (CompactRangeOptions options = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setAllowWriteStall(false)
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)) {
            for (ColumnFamilyHandle handle : handles) {
                db.compactRange(handle, null, null, options);
            }
        } catch (RocksDBException e) {
            throw new StorageException("cannot compact the files in " + directory, e);
        }
    }

    /**
     * Aborts RocksDB's compactions, including {@link #compactFiles}. Do not write to the database until they are
     * resumed.
     */
    public void abortCompactions() {
        db.abortAllCompactions();
    }

    /** Allows RocksDB's compactions again after {@link #abortCompactions}. */
    public void resumeCompactions() {
        db.resumeAllCompactions();
    }

    /** Returns whether a snapshot has replaced this database. */
    public boolean isObsolete() {
        return obsolete;
    }

    /** Takes one more reference. */
    public void retain() {
        references.incrementAndGet();
    }

    /** Marks this database as replaced. Its files are deleted when the last reference is released. */
    public void markObsolete() {
        obsolete = true;
    }

    /** Releases a reference. Releasing the last one closes the database without a flush. */
    public void release() {
        if (references.decrementAndGet() > 0) {
            return;
        }
        for (ColumnFamilyHandle handle : handles) {
            handle.close();
        }
        db.close();
        closeNativeResources();
        if (obsolete) {
            try {
                Directories.delete(directory);
            } catch (IOException e) {
                LOG.warn(
                        "cannot delete an obsolete database; it will be deleted at the next start: path={}"
                                + " problem={}",
                        directory,
                        e.toString());
            }
        }
    }

    private ColumnFamilyHandle handleOf(Family family) {
        return handles.get(family.slot() + 1);
    }

    private <T extends RocksObject> T registerForClose(T object) {
        owned.add(object);
        return object;
    }

    private void closeNativeResources() {
        for (int i = owned.size() - 1; i >= 0; i--) {
            owned.get(i).close();
        }
    }
}
