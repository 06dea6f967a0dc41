package io.fairlead.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Replaces each event with a {@link SafeEvent} before any appender receives it. This covers Logback configuration files
 * that do not use {@link Repeats}. It also applies what such a file sets for {@link FormerLoggers}.
 *
 * <p><b>Threads:</b> any.
 */
final class SafeEventFilter extends TurboFilter implements LoggerContextListener {
    private final FormerLoggers formerLoggers = new FormerLoggers();

    private SafeEventFilter() {}

    static void install(LoggerContext context) {
        SafeEventFilter filter = new SafeEventFilter();
        context.addListener(filter);
        // Otherwise %class and %line would name this filter as the caller.
        context.getFrameworkPackages().addAll(List.of(SafeEventFilter.class.getName(), "ch.qos.logback."));
        filter.onReset(context);
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger origin,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        Logger logger = formerLoggers.select(origin);
        if (format == null) { // a query such as isDebugEnabled()
            if (logger.equals(origin)) {
                return FilterReply.NEUTRAL;
            }
            return level.isGreaterOrEqual(logger.getEffectiveLevel()) ? FilterReply.ACCEPT : FilterReply.DENY;
        }
        LoggerContext context = logger.getLoggerContext();
        // Logback stops at this filter, so the user's filters are applied here.
        FilterReply reply = FilterReply.NEUTRAL;
        for (TurboFilter other : context.getTurboFilterList()) {
            if (reply == FilterReply.NEUTRAL && !(other instanceof SafeEventFilter)) {
                reply = other.decide(marker, logger, level, format, arguments, failure);
            }
        }
        if (reply == FilterReply.ACCEPT
                || (reply == FilterReply.NEUTRAL && level.isGreaterOrEqual(logger.getEffectiveLevel()))) {
            LoggingEvent event = new LoggingEvent(Logger.FQCN, logger, level, format, failure, arguments);
            event.addMarker(marker);
            if (!ClosedStoreEvents.isHidden(context, event)) {
                logger.callAppenders(SafeEvent.of(context, event));
            }
        }
        return FilterReply.DENY;
    }

    @Override
    public boolean isResetResistant() {
        return true;
    }

    /** Logback removes all filters when it reloads its configuration file. */
    @Override
    public void onReset(LoggerContext context) {
        start();
        context.addTurboFilter(this);
    }

    @Override
    public void onStart(LoggerContext context) {}

    @Override
    public void onStop(LoggerContext context) {}

    @Override
    public void onLevelChange(Logger logger, Level level) {}
}
