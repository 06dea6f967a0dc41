package io.fairlead.store.client;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import java.util.Optional;

/** The gRPC status of a failed call. */
public record CallStatus(int code, String message) {
    /** The request is invalid. */
    public static final int INVALID_ARGUMENT = 3;

    /** A limit is exceeded. */
    public static final int RESOURCE_EXHAUSTED = 8;

    /** The request had no effect, and can be sent again. */
    public static final int ABORTED = 10;

    static final int UNIMPLEMENTED = 12;
    static final int UNAVAILABLE = 14;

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
