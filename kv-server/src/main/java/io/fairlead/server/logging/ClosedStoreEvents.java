package io.fairlead.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.fairlead.kv.mvcc.StoreClosedException;

/**
 * After a fatal error has closed the store, every periodic task fails until the process exits. Their stack traces would
 * hide the cause, which is already in the log, so they are written only at the debug level.
 */
final class ClosedStoreEvents {
    private ClosedStoreEvents() {}

    static boolean isHidden(LoggerContext context, ILoggingEvent event) {
        return event.getThrowableProxy() instanceof ThrowableProxy proxy
                && proxy.getThrowable() instanceof StoreClosedException
                && context.getLogger(event.getLoggerName()).getEffectiveLevel().isGreaterOrEqual(Level.INFO);
    }
}
