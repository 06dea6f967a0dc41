package io.fairlead.kv.tree;

import java.util.Arrays;

/** Thrown when a ZooKeeper operation is rejected. It carries ZooKeeper's error code. */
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

        /** Returns the error code in ZooKeeper's wire protocol. */
        public int code() {
            return code;
        }

        /** Returns the reason that has this ZooKeeper error code. */
        public static Reason of(int code) {
            return Arrays.stream(values())
                    .filter(reason -> reason.code == code)
                    .findFirst()
                    .orElseThrow();
        }

        /** Throws a {@link TreeException} with this reason if the condition is false. */
        public void throwUnless(boolean condition) {
            if (!condition) {
                throw new TreeException(this);
            }
        }
    }

    /** Creates an exception without a stack trace, because a rejection is a normal response. */
    public TreeException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
