package io.fairlead.kv.tree;

import java.util.Arrays;

/** What ZooKeeper would refuse. */
public final class TreeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** ZooKeeper's errors. */
    public enum Reason {
        RUNTIME_INCONSISTENCY(-2),
        MARSHALLING_ERROR(-5),
        UNIMPLEMENTED(-6),
        BAD_ARGUMENTS(-8),
        NO_NODE(-101),
        NO_AUTH(-102),
        BAD_VERSION(-103),
        NO_CHILDREN_FOR_EPHEMERALS(-108),
        NODE_EXISTS(-110),
        NOT_EMPTY(-111),
        SESSION_EXPIRED(-112),
        INVALID_ACL(-114),
        AUTH_FAILED(-115),
        SESSION_MOVED(-118),
        NO_WATCHER(-121),
        RECONFIG_DISABLED(-123),
        QUOTA_EXCEEDED(-125);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        /** Its number on the wire. */
        public int code() {
            return code;
        }

        /** The one of a number. */
        public static Reason of(int code) {
            return Arrays.stream(values())
                    .filter(reason -> reason.code == code)
                    .findFirst()
                    .orElseThrow();
        }

        /** Throws it unless something holds. */
        public void unless(boolean holds) {
            if (!holds) {
                throw new TreeException(this);
            }
        }
    }

    /** One without a stack trace: it is an answer. */
    public TreeException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    /** Why. */
    public Reason reason() {
        return reason;
    }
}
