package io.fairlead.server.adapter.consul;

import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * One operation of a key-value transaction.
 *
 * @param verb the verb, as in Consul's transaction API
 * @param key the key, or the prefix for tree operations
 * @param value the value, for writes
 * @param flags an opaque number that clients store with the value
 * @param index the expected {@code ModifyIndex}, for operations that compare it
 * @param session the session ID, for lock operations
 */
record KvOperation(String verb, String key, ByteString value, long flags, long index, String session) {
    private static final Set<String> TREE_VERBS = Set.of("get-tree", "delete-tree");

    static final Set<String> READ_VERBS =
            Set.of("get", "get-or-empty", "get-tree", "check-index", "check-session", "check-not-exists");

    static final Set<String> VERBS = Set.of(
            "set",
            "cas",
            "lock",
            "unlock",
            "get",
            "get-or-empty",
            "get-tree",
            "check-index",
            "check-session",
            "check-not-exists",
            "delete",
            "delete-tree",
            "delete-cas");

    boolean isTreeOperation() {
        return TREE_VERBS.contains(verb);
    }

    boolean readsTree() {
        return verb.equals("get-tree");
    }

    boolean deletesTree() {
        return verb.equals("delete-tree");
    }

    /** Whether the operation deletes without a condition, so that its result says nothing about what was stored. */
    boolean onlyDeletes() {
        return verb.equals("delete") || deletesTree();
    }

    /** Whether the operation can add data without releasing a lock. */
    boolean addsData() {
        return verb.equals("set") || verb.equals("cas") || verb.equals("lock");
    }

    boolean needsSession() {
        return verb.equals("lock") || verb.equals("unlock");
    }

    boolean isRead() {
        return READ_VERBS.contains(verb);
    }
}
