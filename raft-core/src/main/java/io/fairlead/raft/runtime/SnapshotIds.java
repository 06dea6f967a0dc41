package io.fairlead.raft.runtime;

import io.fairlead.raft.core.SplitMix;
import io.fairlead.raft.message.SnapshotMeta;

/**
 * Records the index of a snapshot's last command in the snapshot's ID. A state machine sees only commands, so this
 * index shows whether it has everything in a snapshot that ends with elections or membership changes. The ID carries
 * it because every snapshot store, transport and peer preserves the ID, whichever release it was written for.
 *
 * <p>Layout: {@code check u32 | random u20 | entries after the last command u12}. The check is a hash of the other bits
 * and the snapshot's index. It keeps IDs distinct, and recognizes IDs that are entirely random.
 */
final class SnapshotIds {
    private static final long MAX_TRAILING_ENTRIES = 0xFFF;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    private SnapshotIds() {}

    static long create(long random, long lastIncludedIndex, long lastCommandIndex) {
        long trailing = Math.max(0, Math.min(MAX_TRAILING_ENTRIES, lastIncludedIndex - lastCommandIndex));
        return withCheck((random & ~MAX_TRAILING_ENTRIES) | trailing, lastIncludedIndex);
    }

    /** Returns an index after which the snapshot has no commands: its last index, if the ID does not tell. */
    static long lastCommandIndex(SnapshotMeta snapshot) {
        long id = snapshot.id();
        long index = snapshot.lastIncluded().index();
        return id == withCheck(id, index) ? index - (id & MAX_TRAILING_ENTRIES) : index;
    }

    private static long withCheck(long id, long index) {
        long low = id & LOW_HALF;
        return (new SplitMix(Long.rotateLeft(index, Integer.SIZE) ^ low).nextId() & ~LOW_HALF) | low;
    }
}
