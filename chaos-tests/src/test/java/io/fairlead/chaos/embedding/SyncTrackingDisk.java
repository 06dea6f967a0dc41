package io.fairlead.chaos.embedding;

import io.fairlead.chaos.log.WrappedDisk;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Wraps a real disk, and records which marked 64-bit values have been written and then synced. */
final class SyncTrackingDisk extends WrappedDisk {
    /** The upper 32 bits that mark a value as one to track. */
    static final long MARK = 0x5EED_C0DE_0000_0000L;

    final Set<Long> synced = ConcurrentHashMap.newKeySet();
    private final Map<DiskFile, List<Long>> written = Collections.synchronizedMap(new IdentityHashMap<>());

    SyncTrackingDisk(Disk real) {
        super(real);
    }

    private List<Long> unsyncedValuesOf(DiskFile file) {
        return written.computeIfAbsent(file, none -> new ArrayList<>());
    }

    @Override
    protected void write(DiskFile file, ByteBuffer source, long position) throws IOException {
        List<Long> values = unsyncedValuesOf(file);
        synchronized (values) {
            for (int at = source.position(); at + Long.BYTES <= source.limit(); at++) {
                long value = source.getLong(at);
                if ((value & 0xFFFF_FFFF_0000_0000L) == MARK) {
                    values.add(value);
                }
            }
            super.write(file, source, position);
        }
    }

    @Override
    protected void sync(DiskFile file) throws IOException {
        List<Long> values = unsyncedValuesOf(file);
        synchronized (values) {
            super.sync(file);
            synced.addAll(values);
            values.clear();
        }
    }
}
