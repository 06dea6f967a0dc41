package io.fairlead.server.etcd2;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.proto.KeyValue;

/**
 * A file or a directory.
 *
 * @param entry its key in the store; for a directory that has none, that of something in it
 */
record Node(String path, boolean isDirectory, KeyValue entry) {
    /** A key with a slash at its end is a directory's own. */
    static Node of(KeyValue entry) {
        String key = entry.getKey().toStringUtf8();
        return new Node(key.endsWith("/") ? key.substring(0, key.length() - 1) : key, key.endsWith("/"), entry);
    }

    static Node around(String path, KeyValue inside) {
        return new Node(
                path,
                true,
                KeyValue.newBuilder()
                        .setCreateRevision(inside.getCreateRevision())
                        .setModRevision(inside.getCreateRevision())
                        .build());
    }

    /** What is left of it behind its deletion. */
    ObjectNode deletedAt(long revision) {
        ObjectNode json = bare().put("modifiedIndex", revision);
        json.remove("value");
        return json;
    }

    ObjectNode bare() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (path.isEmpty()) {
            return json.put("dir", true);
        }
        json.put("key", path);
        if (isDirectory) {
            json.put("dir", true);
        } else {
            json.put("value", entry.getValue().toStringUtf8());
        }
        return json.put("modifiedIndex", entry.getModRevision()).put("createdIndex", entry.getCreateRevision());
    }
}
