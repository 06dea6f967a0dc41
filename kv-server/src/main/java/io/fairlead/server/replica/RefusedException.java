package io.fairlead.server.replica;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import org.jspecify.annotations.Nullable;

/** Thrown if the store rejects a request. Nothing has changed. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final KvError reason;
    private transient @Nullable KvResult result;

    private RefusedException(KvError reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Creates an exception with a detailed message. */
    public static RefusedException of(KvError reason, String message) {
        return new RefusedException(reason, message);
    }

    /**
     * Returns the result if it is not an error.
     *
     * @throws RefusedException if it is an error
     */
    public static KvResult throwIfError(KvResult result) {
        if (result.isError()) {
            RefusedException refused = new RefusedException(result.error(), result.errorMessage());
            refused.result = result;
            throw refused;
        }
        return result;
    }

    /** Throws if a built-in limit has rejected the request, or one of the independent writes of a tree request. */
    public static void throwIfOverLimit(KvResult result) {
        if (!result.exceededLimits().isEmpty()) {
            KvResult.ExceededLimit first = result.exceededLimits().get(0);
            throw new RefusedException(first.error(), first.message());
        }
    }

    /** Creates an exception for a request that is rejected before it reaches the store. */
    public static RefusedException of(KvError reason) {
        return new RefusedException(reason, reason.message());
    }

    /** The reason for the rejection. */
    public KvError reason() {
        return reason;
    }

    /** The inverse of {@link #throwIfError}. */
    KvResult toResult() {
        return result == null ? KvResult.failed(reason) : result;
    }
}
