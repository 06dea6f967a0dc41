package io.fairlead.server.logging;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Sends the output of {@code java.util.logging}, which the JDK and OpenTelemetry use, to the member's log. Otherwise it
 * would reach standard error unfiltered.
 *
 * <p><b>Threads:</b> any.
 */
public final class JavaLoggingBridge {
    /** Called by {@code java.util.logging} when it is first used; see {@link MemberLog#enable}. */
    public JavaLoggingBridge() {
        Logger.getLogger("").addHandler(new Forwarder());
    }

    private static final class Forwarder extends Handler {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord record) {
            org.slf4j.Logger log = LoggerFactory.getLogger(String.valueOf(record.getLoggerName()));
            String message = formatter.formatMessage(record);
            int level = record.getLevel().intValue();
            if (level >= Level.SEVERE.intValue()) {
                log.error(message, record.getThrown());
            } else if (level >= Level.WARNING.intValue()) {
                log.warn(message, record.getThrown());
            } else if (level >= Level.INFO.intValue()) {
                log.info(message, record.getThrown());
            } else {
                log.debug(message, record.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
