package io.fairlead.kv.request;

import io.fairlead.kv.KvError;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import java.util.Optional;

/** Validates range, put and delete requests without reading the store. */
public final class OperationValidator {
    private OperationValidator() {}

    /** Returns the error if a range request has no key or an unknown sort option. */
    public static Optional<KvError> check(RangeRequest request) {
        if (request.getKey().isEmpty()) {
            return Optional.of(KvError.KEY_NOT_PROVIDED);
        }
        boolean isKnown = request.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
                && request.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED;
        return isKnown ? Optional.empty() : Optional.of(KvError.INVALID_SORT_OPTION);
    }

    /** Returns the error if a put has no key, or has a value or lease that it also asks to ignore. */
    public static Optional<KvError> check(PutRequest request) {
        if (request.getKey().isEmpty()) {
            return Optional.of(KvError.KEY_NOT_PROVIDED);
        }
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            return Optional.of(KvError.VALUE_PROVIDED);
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            return Optional.of(KvError.LEASE_PROVIDED);
        }
        return Optional.empty();
    }

    /** Returns the error if a delete request has no key. */
    public static Optional<KvError> check(DeleteRangeRequest request) {
        return request.getKey().isEmpty() ? Optional.of(KvError.KEY_NOT_PROVIDED) : Optional.empty();
    }
}
