package io.fairlead.server.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.MessageFormatter;

/**
 * A copy of a log event whose message and exceptions are bounded, escaped and free of credentials. It does not refer to
 * the original's arguments or exceptions.
 */
final class SafeEvent extends LoggingEvent {
    private final @Nullable IThrowableProxy failure;

    private SafeEvent(LoggerContext context, ILoggingEvent event) {
        super(Logger.FQCN, context.getLogger(event.getLoggerName()), event.getLevel(), format(event), null, null);
        setInstant(event.getInstant());
        setThreadName(event.getThreadName());
        if (event.getMarkerList() != null) {
            event.getMarkerList().forEach(this::addMarker);
        }
        IThrowableProxy original = event.getThrowableProxy();
        this.failure = original == null ? null : SafeThrowable.of(original);
    }

    static ILoggingEvent of(LoggerContext context, ILoggingEvent event) {
        return event instanceof SafeEvent ? event : new SafeEvent(context, event);
    }

    /** Truncates each argument first, so that a long one is never copied, and does not displace the later ones. */
    static String format(ILoggingEvent event) {
        if (event instanceof SafeEvent) {
            return event.getMessage();
        }
        String format = String.valueOf(event.getMessage());
        Object[] arguments = event.getArgumentArray();
        if (arguments != null) {
            Object[] texts = Arrays.stream(arguments).map(SafeEvent::text).toArray();
            format = MessageFormatter.basicArrayFormat(format, texts);
        }
        return LogText.clean(format, LogLimits.MESSAGE_CHARS);
    }

    private static String text(@Nullable Object argument) {
        if (argument instanceof CharSequence text) {
            return LogText.cut(text, LogLimits.FIELD_CHARS);
        }
        if (argument instanceof Collection<?> items) {
            StringBuilder list = new StringBuilder("[");
            for (Object item : items) {
                if (list.length() > LogLimits.FIELD_CHARS.max()) {
                    break;
                }
                list.append(list.length() == 1 ? "" : ", ")
                        .append(item instanceof CharSequence ? text(item) : plain(item));
            }
            return text(list.append(']'));
        }
        return plain(argument);
    }

    /** SLF4J's formatter handles arrays and a failing {@code toString}. */
    private static String plain(@Nullable Object argument) {
        return LogText.cut(MessageFormatter.basicArrayFormat("{}", new Object[] {argument}), LogLimits.FIELD_CHARS);
    }

    @Override
    public @Nullable IThrowableProxy getThrowableProxy() {
        return failure;
    }
}
