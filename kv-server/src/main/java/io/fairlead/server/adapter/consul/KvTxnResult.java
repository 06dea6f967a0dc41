package io.fairlead.server.adapter.consul;

import java.util.List;

/**
 * The result of a key-value transaction.
 *
 * @param results the keys to return, in order, with or without their values
 * @param failures the failed operations; if there are any, nothing was changed
 * @param revision the commit revision, or the revision that was read if nothing was written
 * @param isReserved whether there is memory to render all results at once
 */
record KvTxnResult(List<KeyResult> results, List<Failure> failures, long revision, boolean isReserved) {
    /** A key as an operation read or wrote it. */
    record KeyResult(int operationIndex, KeyState key, boolean hasValue) {}

    /** The index and error message of a failed operation. */
    record Failure(int operationIndex, String message) {}

    boolean isFailed() {
        return !failures.isEmpty();
    }
}
