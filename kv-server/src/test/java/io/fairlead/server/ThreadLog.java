package io.fairlead.server;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Captures the server's log by thread, because the members of other tests in this JVM can log at any time. */
final class ThreadLog extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ThreadLog.class.getPackageName());
    private final Map<Thread, List<String>> messages = new ConcurrentHashMap<>();

    @Override
    public void beforeEach(ExtensionContext test) {
        start();
        logger.addAppender(this);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        logger.detachAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        messages().add(event.getFormattedMessage());
    }

    /** Returns the modifiable list of what the calling thread has logged. */
    List<String> messages() {
        return messages.computeIfAbsent(Thread.currentThread(), thread -> new ArrayList<>());
    }
}
