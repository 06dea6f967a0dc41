package io.fairlead.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Captures a logger's output during one test. It ignores the threads that were running when it was created, because
 * what an earlier test has left in this JVM can log at any time. Use a static field if the tests share a member.
 */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final Logger logger;
    private final Level level;
    private @Nullable Level previousLevel;

    public CapturedLog(String loggerName, Level level) {
        this.logger = (Logger) LoggerFactory.getLogger(loggerName);
        this.level = level;
        earlierThreads.remove(Thread.currentThread());
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        clear();
        start();
        previousLevel = logger.getLevel();
        logger.setLevel(level);
        logger.addAppender(this);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        logger.detachAppender(this);
        logger.setLevel(previousLevel);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!earlierThreads.contains(Thread.currentThread())) {
            event.prepareForDeferredProcessing();
            events.add(event);
        }
    }

    public List<String> messages() {
        return events.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** Returns the messages that contain a text, each after its level, as in {@code [WARN] message}. */
    public List<String> linesWith(String text) {
        return events.stream()
                .map(Object::toString)
                .filter(line -> line.contains(text))
                .toList();
    }

    public void clear() {
        events.clear();
    }
}
