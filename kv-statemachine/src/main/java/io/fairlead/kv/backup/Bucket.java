package io.fairlead.kv.backup;

import io.fairlead.kv.bolt.BoltWriter;
import java.io.IOException;

/** One of the buckets of etcd's database. Read once, from front to back. */
public interface Bucket {
    String name();

    /**
     * Writes the bucket's next records.
     *
     * @param maxBytes the size at which to stop; the last record may exceed it
     * @return whether more records may follow
     */
    boolean writeTo(BoltWriter out, int maxBytes) throws IOException;
}
