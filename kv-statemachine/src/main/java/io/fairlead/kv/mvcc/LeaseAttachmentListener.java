package io.fairlead.kv.mvcc;

/**
 * Tracks which keys are attached to which lease.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public interface LeaseAttachmentListener {
    /**
     * Called when the lease of a key changes, before the change is written to RocksDB.
     *
     * @param from the previous lease; 0 for none
     * @param to the new lease; 0 for none
     */
    void onLeaseChanged(byte[] key, long from, long to);

    /** Called when a large write has written part of its changes to RocksDB, before readers can see them. */
    void onBatchWritten();
}
