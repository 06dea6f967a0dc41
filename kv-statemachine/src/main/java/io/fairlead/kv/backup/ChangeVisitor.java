package io.fairlead.kv.backup;

import io.fairlead.kv.proto.KeyValue;
import java.io.IOException;

/** Receives the changes of keys that a backup contains. */
public interface ChangeVisitor {
    /** Receives one change. The entry of a deletion has only a key. */
    void visit(long revision, KeyValue entry, boolean isDeletion) throws IOException;
}
