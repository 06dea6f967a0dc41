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
    private final ListAppender<ILoggingEvent> shown = new ListAppender<>();
    private final Repeats repeats = new Repeats();

    RepeatsTest() {
        shown.start();
        repeats.setContext(context);
        repeats.addAppender(shown);
        repeats.start();
    }

    private void say(long atMillis, Level level, String message) {
        LoggingEvent event = new LoggingEvent("", logger, level, message, null, null);
        event.setTimeStamp(atMillis);
        repeats.doAppend(event);
    }

    private List<String> lines() {
        return shown.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void lines_that_differ_in_counts_only_are_held_back_and_summed_up() {
        for (int i = 1; i <= 100; i++) {
            say(i * 100L, Level.INFO, "no leader for " + i + " ms");
        }
        say(70_000, Level.INFO, "something else");

        assertThat(lines())
                .containsExactly(
                        "no leader for 1 ms",
                        "no leader for 2 ms",
                        "no leader for 3 ms",
                        "no leader for 100 ms (the last of 97 similar messages that were suppressed)",
                        "something else");
    }

    @Test
    void members_are_told_apart() {
        for (int member = 0; member < 10; member++) {
            say(member, Level.WARN, "peer unreachable: peer=fd422379fda50e4" + member);
        }
        assertThat(lines()).hasSize(10);
    }

    @Test
    void whoever_asks_for_details_gets_all_of_them() {
        for (int i = 0; i < 10; i++) {
            say(i, Level.DEBUG, "the same");
        }
        assertThat(lines()).hasSize(10);
    }
}
