package io.fairlead.kv.backup;

import io.fairlead.kv.bolt.BoltWriter;
import io.fairlead.kv.mvcc.RetainedChangeReader;
import io.fairlead.kv.mvcc.View;
import java.io.IOException;

/** The {@code key} bucket of etcd's database: all versions of all keys, ordered by revision. */
final class KeyBucket implements Bucket {
    private final RetainedChangeReader changes;

    KeyBucket(View view) {
        changes = new RetainedChangeReader(view);
    }

    @Override
    public String name() {
        return "key";
    }

    @Override
    public boolean writeTo(BoltWriter out, int maxBytes) throws IOException {
        return changes.read(maxBytes, out::put);
    }
}
