package io.fairlead.chaos.real;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/** Describes why a call failed, without the details that differ between calls that failed for the same reason. */
final class FailureCause {
    private static final int MAX_LENGTH = 200;

    /** A word with a digit, such as an ID, an address or a duration, unless it is an HTTP status. */
    private static final Pattern DETAIL = Pattern.compile("(?<![\\w.-])(?<!HTTP )[\\w.-]*\\d[\\w.-]*");

    private FailureCause() {}

    static String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && onlyWraps(cause)) {
            cause = cause.getCause();
        }
        String type = cause.getClass().getSimpleName();
        String message = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        if (cause.getMessage() == null || message.isEmpty()) {
            return type;
        }
        String start = message.substring(0, Math.min(message.length(), MAX_LENGTH));
        return type + ": " + DETAIL.matcher(start).replaceAll("#");
    }

    private static boolean onlyWraps(Throwable failure) {
        return failure instanceof ExecutionException
                || failure instanceof CompletionException
                || String.valueOf(failure.getCause()).equals(failure.getMessage());
    }
}
