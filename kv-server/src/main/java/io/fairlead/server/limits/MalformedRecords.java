package io.fairlead.server.limits;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Skips records below {@code @sys/} that cannot be read. Anybody who may write a key can store anything in it through
 * the etcd API, and that must not affect other records. Each version of a key is counted and logged once per process.
 */
public final class MalformedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(MalformedRecords.class);
    private static final int MAX_REMEMBERED = 20_000;
    private static final int MAX_LOGGED_KEY_BYTES = 256;

    private static final LongAdder COUNT = new LongAdder();
    private static final Set<Long> REPORTED = new LinkedHashSet<>();

    private MalformedRecords() {}

    /**
     * Returns a parsed record, or null if the parser throws.
     *
     * @param kind what the record should be, such as "instance"
     * @param parser validates the record completely, so that no later use of it can fail
     */
    public static <T> @Nullable T parseOrSkip(String kind, KeyValue record, Function<KeyValue, T> parser) {
        try {
            return parser.apply(record);
        } catch (RuntimeException e) {
            report(kind, record.getKey(), record.getModRevision(), String.valueOf(e.getMessage()));
            return null;
        }
    }

    /** Reports a record that the caller skips. {@code cause} must not quote a value that may be secret. */
    public static void report(String kind, ByteString key, long revision, String cause) {
        if (isNew(revision * 0x9E37_79B9_7F4A_7C15L + key.hashCode())) {
            COUNT.increment();
            LOG.warn(
                    "skipping a key that is not a valid {}; delete or correct it: key={} revision={} cause={}",
                    kind,
                    key.substring(0, Math.min(key.size(), MAX_LOGGED_KEY_BYTES)).toStringUtf8(),
                    revision,
                    cause);
        }
    }

    /** The number of malformed records that were found since the process started. */
    public static long count() {
        return COUNT.sum();
    }

    private static synchronized boolean isNew(long fingerprint) {
        boolean isNew = REPORTED.add(fingerprint);
        if (REPORTED.size() > MAX_REMEMBERED) {
            REPORTED.remove(REPORTED.iterator().next());
        }
        return isNew;
    }
}
