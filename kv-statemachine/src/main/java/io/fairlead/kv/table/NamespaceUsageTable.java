package io.fairlead.kv.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.BoundedIterator;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.RocksIterator;

/**
 * Stores the usage of each namespace with the data that it describes. Clients choose the namespaces, so only the pending
 * changes are in memory. Counting starts at feature level 3, because an earlier release would not keep the records current.
 *
 * <p>A record has the numbers of instances and documents, and then the size of each, with 8 bytes each. The store is
 * counted if the key {@code namespace-usage} is absent. The records are not hashed or backed up.
 *
 * <p><b>Threads:</b> the applier thread only; any for the static methods.
 */
public final class NamespaceUsageTable {
    private static final String PREFIX = "namespace-usage/";
    private static final byte[] COUNTED = "namespace-usage".getBytes(UTF_8);

    private final KvDatabase db;
    private final BatchBuffer batch;
    private Map<String, NamespaceUsage> pending = new HashMap<>();
    /** The records of the last batch that changed any. The next one is usually about the same namespaces. */
    private Map<String, NamespaceUsage> lastWritten = Map.of();

    private boolean isCounted;
    private boolean isMarked;
    private boolean countsStores;

    NamespaceUsageTable(KvDatabase db, BatchBuffer batch) {
        this.db = db;
        this.batch = batch;
        byte[] mark = db.get(Family.META, COUNTED);
        isMarked = mark != null;
        countsStores = mark != null && mark[0] != 0;
        isCounted = isMarked;
    }

    /** Counts the existing keys, which is needed once after an upgrade or a restore. */
    void start(KeySpace keys) {
        if (isCounted) {
            return;
        }
        isCounted = true;
        for (DefaultLimit records : NamespaceUsage.RECORDS) {
            count(keys, records.builtIn().range());
        }
    }

    /** Counts the keys of stores, unless that was done before. A restored database already has some. */
    void startStores(KeySpace keys) {
        if (!countsStores) {
            countsStores = true;
            count(keys, NamespaceUsage.STORES);
            isMarked = false;
        }
    }

    private void count(KeySpace keys, KeyRange range) {
        keys.scan(range, 0, true, version -> {
            byte[] key = version.key();
            add(key, 1, (long) key.length + version.valueLength());
            return true;
        });
    }

    void add(byte[] key, long keys, long bytes) {
        if (isCounted && (keys != 0 || bytes != 0)) {
            NamespaceUsage.count(pending, key, keys, bytes);
        }
    }

    NamespaceUsage current(String namespace) {
        NamespaceUsage stored = lastWritten.get(namespace);
        return (stored == null ? read(db, namespace) : stored)
                .plus(pending.getOrDefault(namespace, NamespaceUsage.NONE));
    }

    /** Adds the pending changes to the batch, which must be written before the next call of {@link #current}. */
    void writeChanges() {
        if (isCounted && !isMarked) {
            batch.put(Family.META, COUNTED, new byte[] {(byte) (countsStores ? 1 : 0)});
            isMarked = true;
        }
        if (pending.isEmpty()) {
            return;
        }
        Map<String, NamespaceUsage> written = new HashMap<>();
        for (String namespace : pending.keySet()) {
            NamespaceUsage usage = current(namespace);
            written.put(namespace, usage);
            byte[] key = recordKey(namespace);
            if (usage.equals(NamespaceUsage.NONE)) {
                batch.delete(Family.META, key, key.length);
            } else {
                batch.put(
                        Family.META,
                        key,
                        ByteBuffer.allocate(4 * Long.BYTES)
                                .putLong(usage.instances())
                                .putLong(usage.documents())
                                .putLong(usage.registryBytes())
                                .putLong(usage.configBytes())
                                .array());
            }
        }
        lastWritten = written;
        pending = new HashMap<>();
    }

    /** Returns the stored usage of a namespace. */
    public static NamespaceUsage read(KvDatabase db, String namespace) {
        byte[] record = db.get(Family.META, recordKey(namespace));
        return record == null ? NamespaceUsage.NONE : decode(record);
    }

    /** Visits the names of the namespaces that store anything, in order, while the visitor returns true. */
    public static void scan(KvDatabase db, Predicate<String> visitor) {
        KeyRange all = KeyRange.ofPrefix(recordKey(""));
        try (BoundedIterator bounded = new BoundedIterator(db, Family.META, null, all.to())) {
            RocksIterator records = bounded.get();
            records.seek(all.from());
            while (db.isIteratorValid(records)
                    && visitor.test(new String(records.key(), UTF_8).substring(PREFIX.length()))) {
                records.next();
            }
        }
    }

    private static NamespaceUsage decode(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        return new NamespaceUsage(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    private static byte[] recordKey(String namespace) {
        return (PREFIX + namespace).getBytes(UTF_8);
    }
}
