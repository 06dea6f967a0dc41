package io.fairlead.store;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.store.StoreException.Reason;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Translates the failures of Raft and of the state machine for the application. */
final class Failures {
    private Failures() {}

    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause != null && (failure instanceof CompletionException || failure instanceof ExecutionException)
                ? unwrap(cause)
                : failure;
    }

    static StoreException of(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof StoreException known) {
            return known;
        }
        Reason reason = Reason.FAILED;
        if (cause instanceof GroupStoppedException stopped && stopped.isRemoval()) {
            return removed();
        } else if (cause instanceof NotAcceptedException refused) {
            reason = switch (refused.reason()) {
                case TOO_LARGE -> Reason.TOO_LARGE;
                case OVERLOADED -> Reason.OVERLOADED;
                case REMOVED -> Reason.REJECTED;
                default -> Reason.UNAVAILABLE;
            };
        } else if (cause instanceof OutcomeUnknownException) {
            reason = Reason.UNAVAILABLE;
        }
        // The message of a file system exception is often just a path.
        String message = cause instanceof FileSystemException || cause.getMessage() == null
                ? cause.toString()
                : cause.getMessage();
        return new StoreException(reason, false, message, cause);
    }

    static StoreException of(KvResult error) {
        Reason reason = switch (error.error()) {
            case REQUEST_TOO_LARGE, RESPONSE_TOO_LARGE, DONE_RESPONSE_TOO_LARGE, ITEM_TOO_LARGE, TOO_MANY_OPS ->
                Reason.TOO_LARGE;
            case NO_SPACE, CAPACITY_EXCEEDED -> Reason.NO_SPACE;
            case COMPACTED -> Reason.COMPACTED;
            case LEASE_NOT_FOUND -> Reason.EXPIRED;
            case LEADER_CHANGED, WRITE_SKIPPED -> Reason.UNAVAILABLE;
            case RESULT_DROPPED -> Reason.OVERLOADED;
            case CORRUPT -> Reason.FAILED;
            default -> Reason.REJECTED;
        };
        String message = error.error() == KvError.NO_SPACE
                ? "the store is full: remove entries, or raise maxBytes on all members"
                : error.errorMessage().replaceFirst("^etcdserver: (mvcc: )?", "");
        return new StoreException(reason, error.error() == KvError.DONE_RESPONSE_TOO_LARGE, message, null);
    }

    static StoreException lastMember() {
        return new StoreException(Reason.REJECTED, "the last member cannot leave the store");
    }

    static StoreException removed() {
        return new StoreException(
                Reason.REMOVED,
                "this member has left the store or was removed: to return, it must join with an empty directory");
    }

    static StoreException withUnknownOutcome(StoreException failure) {
        return new StoreException(
                failure.reason(), true, failure.getMessage() + " (outcome unknown)", failure.getCause());
    }
}
