package io.fairlead.server.logging;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the log. */
public final class LogLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Log");

    static final Limit MESSAGE_CHARS = GROUP.number(
            "log_message_chars", "Length of a log message", 4000, "characters", "The message is truncated.");

    static final Limit FIELD_CHARS = GROUP.number(
            "log_field_chars",
            "Length of a value in a log message, of an exception message, or of an audit record's user or outcome",
            1500,
            "characters",
            "The text is truncated.");

    static final Limit EXCEPTIONS = GROUP.number(
            "log_exceptions",
            "Number of exceptions in a stack trace, including causes and suppressed exceptions",
            8,
            "",
            "The others are omitted.");

    static final Limit AUDIT_QUEUE = GROUP.number(
            "log_audit_queue_records",
            "Number of audit records that wait to be written",
            4096,
            "",
            "Further records are dropped and counted. The limit is lower for records above 1,024 characters.");

    private LogLimits() {}
}
