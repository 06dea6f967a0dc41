package io.fairlead.kv.wal;

/** An entry of etcd's Raft log, decoded from a {@code raftpb.Entry}. */
public final class EtcdLogEntry {
    private final long index;
    private final long term;
    private final boolean isNormalEntry;
    private final byte[] data;

    EtcdLogEntry(long index, long term, boolean isNormalEntry, byte[] data) {
        this.index = index;
        this.term = term;
        this.isNormalEntry = isNormalEntry;
        this.data = data;
    }

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    /** Returns whether this is a normal entry, as opposed to a membership change. */
    public boolean isNormalEntry() {
        return isNormalEntry;
    }

    /**
     * Returns the serialized {@code InternalRaftRequest}, which must not be modified. It is empty for a new leader's
     * no-op entry.
     */
    public byte[] data() {
        return data;
    }
}
