package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import org.jspecify.annotations.Nullable;

/**
 * A znode with which the leader changes what callers see at the path of a service znode, its <i>subject</i>. It is a
 * sibling of the subject, so that the parent's {@code cversion} and {@code pzxid} record each such change, and the
 * subject's path stays its client's. Clients never see a companion. Companions need feature level 4.
 */
enum Companion {
    /** Hides the subject from all sessions but its owner. */
    HIDDEN(".fairlead-hidden"),

    /** Has the data and ACL of a subject whose session has expired, and is shown in its place. */
    COPY(".fairlead-copy");

    private final String suffix;

    Companion(String suffix) {
        this.suffix = suffix;
    }

    /** The kind of companion that has such a path; null if there is none. */
    static @Nullable Companion ofPath(String path) {
        if (path.endsWith(HIDDEN.suffix)) {
            return HIDDEN;
        }
        return path.endsWith(COPY.suffix) ? COPY : null;
    }

    /** The kind of companion that a node is; null if it is none. */
    static @Nullable Companion of(String path, @Nullable Znode node) {
        return node != null && node.getOfRegistry() ? ofPath(path) : null;
    }

    /** Whether a node or one of its ancestors would be taken for a companion if the server created it. */
    static boolean isNamedIn(String path) {
        return ofPath(path) != null || path.contains(HIDDEN.suffix + "/") || path.contains(COPY.suffix + "/");
    }

    String pathFor(String subject) {
        return subject + suffix;
    }

    String subjectOf(String path) {
        return path.substring(0, path.length() - suffix.length());
    }
}
