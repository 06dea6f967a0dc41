package io.fairlead.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.AppenderAttachable;
import ch.qos.logback.core.spi.AppenderAttachableImpl;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Logback appender that suppresses repeated lines. Of lines that differ only in counts and times, it forwards the
 * first three per minute, and later a summary with the number suppressed. Of warnings that differ in the values of
 * their fields, such as one for each service, it forwards 20 per minute. Debug lines are always forwarded.
 * It keeps and forwards only {@linkplain SafeEvent safe copies} of events.
 *
 * <p><b>Threads:</b> any; Logback serializes the calls.
 */
public final class Repeats extends AppenderBase<ILoggingEvent> implements AppenderAttachable<ILoggingEvent> {
    private static final int MAX_EQUAL_LINES = 3;
    private static final int MAX_SIMILAR_WARNINGS = 20;
    private static final long PERIOD_MILLIS = 60_000;
    private static final int MAX_KINDS = 1000;
    /** Matches only short numbers. Ids are long, so lines about different members stay distinct. */
    private static final Pattern COUNTS = Pattern.compile("(?<![\\w.-])\\d{1,12}(?:\\.\\d+)?(?![\\w-])");

    private final AppenderAttachableImpl<ILoggingEvent> behind = new AppenderAttachableImpl<>();
    private final Map<String, Kind> kinds = new LinkedHashMap<>();

    /** A set of lines that are counted together. */
    private static final class Kind {
        private final long sinceMillis;
        private int forwarded;
        private int suppressed;
        /** The last suppressed line, without its stack trace. */
        private @Nullable ILoggingEvent last;

        Kind(long sinceMillis) {
            this.sinceMillis = sinceMillis;
        }
    }

    @Override
    protected void append(ILoggingEvent original) {
        LoggerContext loggers = (LoggerContext) getContext();
        if (ClosedStoreEvents.isHidden(loggers, original)) {
            return;
        }
        ILoggingEvent event = SafeEvent.of(loggers, original);
        endPeriods(event.getTimeStamp() - PERIOD_MILLIS);
        if (event.getLevel().isGreaterOrEqual(Level.INFO) && isSuppressed(event, kindOf(event), MAX_EQUAL_LINES)) {
            return;
        }
        if (event.getLevel().equals(Level.WARN) && isSuppressed(event, textBeforeFields(event), MAX_SIMILAR_WARNINGS)) {
            return;
        }
        behind.appendLoopOnAppenders(event);
    }

    private boolean isSuppressed(ILoggingEvent event, String name, int limit) {
        Kind kind = kinds.computeIfAbsent(name, any -> new Kind(event.getTimeStamp()));
        if (kind.forwarded < limit) {
            kind.forwarded++;
            return false;
        }
        kind.suppressed++;
        kind.last = withMessage(event, event.getFormattedMessage());
        return true;
    }

    private static String textBeforeFields(ILoggingEvent event) {
        return event.getFormattedMessage().split("=", 2)[0];
    }

    private static String kindOf(ILoggingEvent event) {
        return event.getLoggerName()
                + event.getLevel()
                + COUNTS.matcher(event.getFormattedMessage()).replaceAll("#");
    }

    /** Ends expired periods. The map is in insertion order, so they come first. */
    private void endPeriods(long startedBeforeMillis) {
        Iterator<Kind> oldest = kinds.values().iterator();
        while (oldest.hasNext()) {
            Kind kind = oldest.next();
            if (kind.sinceMillis > startedBeforeMillis && kinds.size() <= MAX_KINDS) {
                return;
            }
            oldest.remove();
            if (kind.last != null) {
                String summary = kind.last.getFormattedMessage() + " (the last of " + kind.suppressed
                        + " similar messages that were suppressed)";
                behind.appendLoopOnAppenders(withMessage(kind.last, summary));
            }
        }
    }

    private ILoggingEvent withMessage(ILoggingEvent event, String message) {
        Logger logger = ((LoggerContext) getContext()).getLogger(event.getLoggerName());
        LoggingEvent copy = new LoggingEvent(Repeats.class.getName(), logger, event.getLevel(), message, null, null);
        copy.setTimeStamp(event.getTimeStamp());
        return copy;
    }

    @Override
    public void stop() {
        endPeriods(Long.MAX_VALUE);
        super.stop();
        behind.detachAndStopAllAppenders();
    }

    @Override
    public void addAppender(Appender<ILoggingEvent> appender) {
        behind.addAppender(appender);
    }

    @Override
    public Iterator<Appender<ILoggingEvent>> iteratorForAppenders() {
        return behind.iteratorForAppenders();
    }

    @Override
    public Appender<ILoggingEvent> getAppender(String name) {
        return behind.getAppender(name);
    }

    @Override
    public boolean isAttached(Appender<ILoggingEvent> appender) {
        return behind.isAttached(appender);
    }

    @Override
    public void detachAndStopAllAppenders() {
        behind.detachAndStopAllAppenders();
    }

    @Override
    public boolean detachAppender(Appender<ILoggingEvent> appender) {
        return behind.detachAppender(appender);
    }

    @Override
    public boolean detachAppender(String name) {
        return behind.detachAppender(name);
    }
}
