package io.fairlead.server.adapter.etcd2;

import io.fairlead.kv.proto.KeyValue;

/**
 * An etcd v2 node: a file or a directory.
 *
 * @param entry its entry in the store; for an implicit directory, a placeholder with the creation revision of its
 *     marker or of a descendant
 */
record KeysNode(String path, boolean isDirectory, KeyValue entry) {
    /** Converts a store entry. A key with a trailing slash represents a directory. */
    static KeysNode of(KeyValue entry) {
        String key = entry.getKey().toStringUtf8();
        return new KeysNode(key.endsWith("/") ? key.substring(0, key.length() - 1) : key, key.endsWith("/"), entry);
    }

    static KeysNode implicitDirectory(String path, KeyValue child) {
        return new KeysNode(
                path,
                true,
                KeyValue.newBuilder()
                        .setCreateRevision(child.getCreateRevision())
                        .setModRevision(child.getCreateRevision())
                        .build());
    }
}
