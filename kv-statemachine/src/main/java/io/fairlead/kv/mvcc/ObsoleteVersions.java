package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.util.function.BiConsumer;
import org.rocksdb.RocksIterator;

/** Measures what a compaction would delete: overwritten and deleted versions, and the records of the deletions. */
public final class ObsoleteVersions {
    private static final int MAX_CHANGES = 20_000;
    private static final int MAX_READ_BYTES = 32 << 20;

    private ObsoleteVersions() {}

    /**
     * Measures a bounded number of whole revisions.
     *
     * @param after the last revision that is left out
     * @param sizes receives a revision and bytes that it made obsolete, in revision order
     * @return the revision up to which everything is measured
     */
    public static long measure(View view, long after, BiConsumer<Long, Long> sizes) {
        KvDatabase db = view.database();
        byte[] noValue = new byte[0];
        long done = Math.max(0, Math.max(after, view.state().compactedRevision()));
        long readBytes = 0;
        int count = 0;
        try (RocksIterator changes = db.iterator(Family.REV, view.readOptions())) {
            for (changes.seek(Records.revisionKey(done + 1, 0)); db.isIteratorValid(changes); changes.next()) {
                byte[] key = changes.key();
                long main = Records.getLong(key, 0);
                if (main > done && (count >= MAX_CHANGES || readBytes >= MAX_READ_BYTES)) {
                    return done;
                }
                done = main;
                count++;
                byte[] record = changes.value();
                readBytes += record.length;
                long previousRevision = Records.previousRevision(record, record.length);
                if (previousRevision != 0) {
                    byte[] ended =
                            Records.revisionKey(previousRevision, Records.previousSubRevision(record, record.length));
                    long bytes = Math.max(0, db.get(Family.REV, view.readOptions(), ended, ended.length, noValue));
                    readBytes += bytes;
                    long tombstone = key.length == Records.TOMBSTONE_KEY_BYTES ? key.length + record.length : 0;
                    sizes.accept(main, ended.length + bytes + tombstone);
                }
            }
        }
        return Math.max(done, view.state().revision());
    }
}
