package io.fairlead.bench.load;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The types of requests that the load generator can send. */
public enum Operation {
    /** Writes one key. */
    PUT(0, "put"),
    /** Reads one key, linearizable. */
    GET(1, "get"),
    /** Reads one key from the member's local state (a serializable read), which may be stale. */
    SGET(2, "sget"),
    /** Runs a transaction with one comparison, which always succeeds, and one write. */
    TXN(3, "txn"),
    /** Grants a lease with a client-chosen ID. An existing lease counts as success. */
    GRANT(4, "grant"),
    /** Writes one key and attaches it to its lease. */
    ATTACH(5, "attach"),
    /** Renews a lease on the client's keep-alive stream. */
    RENEW(6, "renew"),
    /** Watches one key until the connection closes. */
    WATCH(7, "watch"),
    /** Watches a key and all keys after it. */
    WATCH_FROM(8, "watch-from"),
    /** Creates a sequential node in ZooKeeper, or puts a key in etcd. */
    CREATE(9, "create"),
    /** Reads a page of 100 keys, starting at the given key, with linearizable consistency. */
    RANGE(10, "range"),
    /** Acquires and releases the lock that is named after the key. All locks use the first lease. */
    LOCK(11, "lock"),
    /** Releases a lock, as the second step of {@link #LOCK}. */
    UNLOCK(12, "unlock");

    private static final Operation[] ALL = values();

    private final int number;
    private final String label;

    Operation(int number, String label) {
        this.number = number;
        this.label = label;
    }

    /** The name on the command line and in results. */
    public String label() {
        return label;
    }

    /** Returns the operation's zero-based index, for use in arrays. */
    public int arrayIndex() {
        return number;
    }

    /** Returns the number of operation types. */
    public static int typeCount() {
        return ALL.length;
    }

    /** The operation with this {@link #label}. */
    public static Operation of(String label) {
        for (Operation operation : ALL) {
            if (operation.label.equals(label)) {
                return operation;
            }
        }
        throw new IllegalArgumentException("unknown operation '" + label + "', expected "
                + Arrays.stream(ALL).map(Operation::label).collect(Collectors.joining(", ")) + " or mixed");
    }
}
