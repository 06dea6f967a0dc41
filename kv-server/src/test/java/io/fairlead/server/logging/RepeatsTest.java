package io.fairlead.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the suppression of repeated log messages. */
class RepeatsTest {
    private final LoggerContext context = new LoggerContext();
    private final Logger logger = context.getLogger("test");
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final Repeats repeats = new Repeats();

    RepeatsTest() {
        appender.start();
        repeats.setContext(context);
        repeats.addAppender(appender);
        repeats.start();
    }

    private void logAtTime(long atMillis, Level level, String message) {
        LoggingEvent event = new LoggingEvent("", logger, level, message, null, null);
        event.setTimeStamp(atMillis);
        repeats.doAppend(event);
    }

    private List<String> loggedMessages() {
        return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void messages_that_differ_only_in_numbers_are_suppressed_and_summarized() {
        for (int i = 1; i <= 100; i++) {
            logAtTime(i * 100L, Level.INFO, "no leader for " + i + " ms");
        }
        logAtTime(70_000, Level.INFO, "something else");

        assertThat(loggedMessages())
                .containsExactly(
                        "no leader for 1 ms",
                        "no leader for 2 ms",
                        "no leader for 3 ms",
                        "no leader for 100 ms (the last of 97 similar messages that were suppressed)",
                        "something else");
    }

    @Test
    void messages_about_different_members_are_not_suppressed() {
        for (int member = 0; member < 10; member++) {
            logAtTime(member, Level.WARN, "peer unreachable: peer=fd422379fda50e4" + member);
        }
        assertThat(loggedMessages()).hasSize(10);
    }

    @Test
    void debug_messages_are_never_suppressed() {
        for (int i = 0; i < 10; i++) {
            logAtTime(i, Level.DEBUG, "the same");
        }
        assertThat(loggedMessages()).hasSize(10);
    }

    @Test
    void warnings_about_many_services_are_summarized_without_hiding_other_warnings() {
        for (int i = 0; i < 500; i++) {
            logAtTime(i, Level.WARN, "service lost all instances: service=app" + i);
        }
        logAtTime(500, Level.WARN, "peer unreachable: peer=m2");
        logAtTime(70_000, Level.INFO, "something else");
        assertThat(loggedMessages())
                .hasSize(23)
                .endsWith(
                        "peer unreachable: peer=m2",
                        "service lost all instances: service=app499 (the last of 480 similar messages that were suppressed)",
                        "something else");
    }
}
