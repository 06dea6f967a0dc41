package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;

/**
 * Tracks the number and size of the keys that limits apply to.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public interface KeyUsageTracker {
    /** Returns whether changes of this key must be reported. Each report costs a read of the previous value. */
    boolean isTracked(byte[] key);

    /**
     * Called when a tracked key is put.
     *
     * @param bytesBefore the size of its previous value; negative if the key did not exist
     */
    void onPut(byte[] key, ByteString value, long bytesBefore);

    /** Called when a tracked key is deleted. {@code bytesBefore} is the size of its last value. */
    void onDelete(byte[] key, long bytesBefore);
}
