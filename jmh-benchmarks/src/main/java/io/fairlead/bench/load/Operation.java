package io.fairlead.bench.load;

import java.util.Arrays;
import java.util.stream.Collectors;

/** What a client asks for. */
public enum Operation {
    /** Writes one key. */
    PUT(0, "put"),
    /** Reads one key, linearizable. */
    GET(1, "get"),
    /** Reads one key, serializable: whatever the member has. */
    SGET(2, "sget"),
    /** One comparison; writes the key if it holds, reads it if not. It always holds. */
    TXN(3, "txn"),
    /** Grants a lease under a number of the client's choice; one that exists already will do. */
    GRANT(4, "grant"),
    /** Writes one key and attaches it to its lease. */
    ATTACH(5, "attach"),
    /** Renews a lease, on a stream that the client keeps for this. */
    RENEW(6, "renew"),
    /** Begins to watch one key; events come until the connection ends. */
    WATCH(7, "watch"),
    /** The same for this key and all that have a higher number. */
    WATCH_FROM(8, "watch-from"),
    /** Creates a sequential node of ZooKeeper; to etcd it is a put. */
    CREATE(9, "create"),
    /** Reads the first hundred of all keys from this one on, linearizable, as a page of a list does. */
    RANGE(10, "range"),
    /** Takes the lock that is named like the key, under the first lease, and gives it back. */
    LOCK(11, "lock"),
    /** The second half of that. */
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

    /** A place in arrays, from 0. */
    public int number() {
        return number;
    }

    /** How many there are. */
    public static int count() {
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
