package io.fairlead.kv.mvcc;

/**
 * One put or deletion of a key, with the data needed to notify watchers without a database read.
 *
 * <p><b>Memory:</b> the arrays are shared and must not be modified.
 */
public final class Change {
    private final byte[] key;
    private final byte[] keyValue;
    private final long revision;
    private final boolean deletion;
    private final long previousRevision;
    private final int previousSubRevision;

    Change(
            byte[] key,
            byte[] keyValue,
            long revision,
            boolean deletion,
            long previousRevision,
            int previousSubRevision) {
        this.key = key;
        this.keyValue = keyValue;
        this.revision = revision;
        this.deletion = deletion;
        this.previousRevision = previousRevision;
        this.previousSubRevision = previousSubRevision;
    }

    /** The key that was put or deleted. */
    public byte[] key() {
        return key;
    }

    /** Returns the serialized key-value. For a deletion it contains only the key. */
    public byte[] keyValue() {
        return keyValue;
    }

    /** The store's revision after the write that this change belongs to. */
    public long revision() {
        return revision;
    }

    public boolean isDeletion() {
        return deletion;
    }

    /** Returns the revision of the version that this change replaced or deleted; 0 if the key did not exist. */
    public long previousRevision() {
        return previousRevision;
    }

    /** Returns the sub-revision of the version that this change replaced or deleted. */
    public int previousSubRevision() {
        return previousSubRevision;
    }
}
