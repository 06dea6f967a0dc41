package io.fairlead.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the example Logback file is equivalent to the built-in logging configuration. */
class MemberLogTest {
    private final LoggerContext builtIn = new LoggerContext();
    private final LoggerContext fromFile = new LoggerContext();

    MemberLogTest() throws Exception {
        MemberLog.setUp(builtIn);
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(fromFile);
        reader.doConfigure(Path.of("dist/src/dist/conf/logback-example.xml")
                .toAbsolutePath()
                .toString());
    }

    @Test
    void example_file_matches_the_default_logging_configuration() {
        assertThat(configuredLoggerLevels(builtIn))
                .isEqualTo(configuredLoggerLevels(fromFile))
                .contains("io.vertx=WARN", "ROOT=INFO");
        KnownNames.registerMember(0x1234_5678_9abc_def0L, "n1");
        assertThat(formatSampleLine(builtIn))
                .isEqualTo(formatSampleLine(fromFile))
                .matches("2026-\\S+ WARN  Events peer unreachable: 123456789abcdef0\\(n1\\)\n");
    }

    private static List<String> configuredLoggerLevels(LoggerContext context) {
        return context.getLoggerList().stream()
                .filter(logger -> logger.getLevel() != null)
                .map(logger -> logger.getName() + "=" + logger.getLevel())
                .toList();
    }

    private static String formatSampleLine(LoggerContext context) {
        Logger logger = context.getLogger("io.fairlead.raft.Events");
        LoggingEvent event = new LoggingEvent(
                "", logger, Level.WARN, "peer unreachable: {}", null, new Object[] {"123456789abcdef0"});
        event.setTimeStamp(1_790_000_000_000L);
        Repeats repeats = (Repeats) context.getLogger("ROOT").getAppender("REPEATS");
        OutputStreamAppender<ILoggingEvent> console =
                (OutputStreamAppender<ILoggingEvent>) repeats.getAppender("STDERR");
        return new String(console.getEncoder().encode(event), StandardCharsets.UTF_8);
    }
}
