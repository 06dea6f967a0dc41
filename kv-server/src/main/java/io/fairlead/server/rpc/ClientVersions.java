package io.fairlead.server.rpc;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts gRPC calls by the API version that etcd's clients send. The set of versions is fixed, so that clients cannot
 * create time series.
 *
 * <p><b>Threads:</b> any.
 */
public final class ClientVersions {
    private static final int UNKNOWN = 10;

    /** Indexed by the minor version of 3.0 to 3.9. */
    private final LongAdder[] calls = new LongAdder[UNKNOWN + 1];

    ClientVersions() {
        Arrays.setAll(calls, any -> new LongAdder());
    }

    /** Counts a call with this value of the header {@code client-api-version}. */
    public void count(@Nullable CharSequence version) {
        boolean isKnown = version != null
                && version.length() == 3
                && version.charAt(0) == '3'
                && version.charAt(1) == '.'
                && version.charAt(2) >= '0'
                && version.charAt(2) <= '9';
        calls[version != null && isKnown ? version.charAt(2) - '0' : UNKNOWN].increment();
    }

    /** Passes the number of calls of {@code unknown}, and of each version that was seen. */
    public void forEach(ObjLongConsumer<String> visitor) {
        visitor.accept("unknown", calls[UNKNOWN].sum());
        for (int minor = 0; minor < UNKNOWN; minor++) {
            if (calls[minor].sum() > 0) {
                visitor.accept("3." + minor, calls[minor].sum());
            }
        }
    }
}
