package io.fairlead.kv.table;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.rocks.Family;
import java.util.zip.Checksum;
import org.rocksdb.RocksIterator;

/** Hashes the unversioned tables. The hash is equal on all members that have applied the same entries. */
public final class TableHash {
    private TableHash() {}

    /** Adds the unversioned tables of a view to {@code hash}. The caller must hold a reference to the view. */
    public static void addTablesToHash(Checksum hash, View view) {
        addTablesWithoutLeaseClock(hash, view);
        LeaseClock clock = view.inMemoryTable(LeaseClock.class);
        if (!clock.equals(LeaseClock.UNUSED)) { // Releases without the clock must get the same hash.
            hash.update(LeaseClockTable.encode(clock));
        }
    }

    /** Like {@link #addTablesToHash}, but without the lease clock, which also advances while nobody writes. */
    public static void addTablesWithoutLeaseClock(Checksum hash, View view) {
        view.inMemoryTable(RaisedAlarms.class).alarms().forEach(alarm -> hash.update(alarm.toByteArray()));
        view.inMemoryTable(RaisedAlarms.class).origins().forEach(origin -> hash.update(origin.toByteArray()));
        view.inMemoryTable(NamedMembers.class).members().forEach(member -> hash.update(member.toByteArray()));
        FeatureLevelTable.Level level = view.inMemoryTable(FeatureLevelTable.Level.class);
        if (level.number() > FeatureLevel.INITIAL) { // Level 1 releases do not hash the feature level.
            hash.update(level.toBytes());
        }
        new AuthReader(view).scanRawRecords((key, record) -> {
            hash.update(key);
            hash.update(record);
        });
        addFamilyToHash(hash, view, Family.LEASE);
        addFamilyToHash(hash, view, Family.ATTACHED);
    }

    private static void addFamilyToHash(Checksum hash, View view, Family family) {
        try (RocksIterator records = view.database().iterator(family, view.readOptions())) {
            for (records.seekToFirst(); view.database().isIteratorValid(records); records.next()) {
                hash.update(records.key());
                hash.update(records.value());
            }
        }
    }
}
