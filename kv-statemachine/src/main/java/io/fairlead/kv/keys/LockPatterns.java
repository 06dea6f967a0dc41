package io.fairlead.kv.keys;

import com.google.protobuf.ByteString;
import java.util.regex.Pattern;

/** Recognizes the keys of locks, which only their owner, an expiry or a forced unlock may write or delete. */
public final class LockPatterns {
    private static final Pattern STORE_REQUEST = Pattern.compile("(?s).*/locks/[^/]*/[0-9a-f]{10,16}-[0-9]+-[0-9]+");

    private LockPatterns() {}

    /** Returns whether a key has the form of a lock request of {@code fairlead-store}, even if it has no lease. */
    public static boolean isStoreRequest(ByteString key) {
        // The end rules out almost all other keys without an allocation.
        int end = key.size() - 1;
        while (end > 0 && Character.isDigit(key.byteAt(end))) {
            end--;
        }
        return end > 0
                && key.byteAt(end) == '-'
                && STORE_REQUEST.matcher(key.toStringUtf8()).matches();
    }

    /** Returns whether a key is a lock request of {@code fairlead-store}, or of etcd's locks and elections. */
    public static boolean isRequest(ByteString key, long lease) {
        return lease != 0
                && (!key.startsWith(ByteString.copyFromUtf8(SystemKeys.ROOT))
                        || key.startsWith(ByteString.copyFromUtf8(SystemKeys.STORES)))
                && (isStoreRequest(key) || key.endsWith(ByteString.copyFromUtf8("/" + Long.toString(lease, 16))));
    }
}
