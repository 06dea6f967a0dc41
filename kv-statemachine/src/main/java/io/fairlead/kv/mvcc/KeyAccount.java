package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;

/**
 * Keeps account of some keys.
 *
 * <p><b>Threads:</b> the applier.
 */
public interface KeyAccount {
    /** Tells if it wants to hear of a key. To find out what was there before costs a read. */
    boolean has(byte[] key);

    /**
     * A key was set.
     *
     * @param bytesBefore of the value that it had; negative if it was not there
     */
    void put(byte[] key, ByteString value, long bytesBefore);

    /** A key was deleted, with a value of so many bytes. */
    void deleted(byte[] key, long bytesBefore);
}
