package io.fairlead.store.client;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import java.util.Optional;

/** The gRPC status of a failed call. */
public record CallStatus(int code, String message) {
    /** Nobody can tell whether the request had an effect. */
    public static final int UNKNOWN = 2;

    /** The request is invalid. */
    public static final int INVALID_ARGUMENT = 3;

    /** A limit is exceeded. */
    public static final int RESOURCE_EXHAUSTED = 8;

    /** The request had no effect, and can be sent again. */
    public static final int ABORTED = 10;

    static final int UNIMPLEMENTED = 12;
    static final int UNAVAILABLE = 14;

    /** Returns whether the request exceeds the server's size limit. */
    public boolean isTooLarge() {
        return code == RESOURCE_EXHAUSTED && message.contains("larger than max");
    }

    /** Returns whether the server has refused the request. The transport and proxies can also end a running call. */
    public boolean isRefusal() {
        return code == INVALID_ARGUMENT
                || isTooLarge()
                || (code == RESOURCE_EXHAUSTED && message.startsWith("etcdserver: "))
                || toRejection().isPresent();
    }

    /** Returns the rejection by the store that this status reports, if it does. */
    public Optional<KvResult> toRejection() {
        for (KvError error : KvError.values()) {
            if (error.grpcCode() == code && code != UNAVAILABLE && message.startsWith(error.message())) {
                return Optional.of(KvResult.failed(
                        error, message.substring(error.message().length()).replaceFirst("^: ", "")));
            }
        }
        return Optional.empty();
    }
}
