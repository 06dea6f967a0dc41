package io.fairlead.server.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.server.AuditRules;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Audit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log lines are bounded, escaped and free of credentials. */
class SafeEventTest {
    private static final String CONTROLS = "\n\r\u001b\u007f\u0085\u009b\u2028\u2029\u202e\u2066";
    private static final String ESCAPED = "\\u000a\\u000d\\u001b\\u007f\\u0085\\u009b\\u2028\\u2029\\u202e\\u2066";
    private static final String HUGE = "x".repeat(1 << 20);

    private final LoggerContext context = new LoggerContext();
    private final Logger logger = context.getLogger("test");
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();

    SafeEventTest() {
        written.start();
        Repeats repeats = new Repeats();
        repeats.setContext(context);
        repeats.addAppender(written);
        repeats.start();
        logger.addAppender(repeats);
    }

    private String loggedText() {
        return new String(MemberLog.consoleEncoder(context).encode(written.list.get(0)), UTF_8);
    }

    private String loggedJson() {
        return new String(new JsonLogEncoder().encode(written.list.get(0)), UTF_8);
    }

    @Test
    void long_argument_is_truncated_and_later_ones_are_kept() {
        logger.warn("key={} keys={} cause={}", HUGE, Collections.nCopies(10_000, HUGE), "why");

        assertThat(loggedText())
                .hasSizeLessThan(4200)
                .contains("xxx...[truncated] keys=[xxx")
                .endsWith("cause=why\n");
    }

    @Test
    void control_characters_are_escaped_in_messages_causes_and_suppressed_exceptions() throws IOException {
        Exception failure = new IOException("a" + CONTROLS, new IllegalStateException("b" + CONTROLS));
        failure.addSuppressed(new IOException("c" + CONTROLS));

        logger.error("key={}", CONTROLS + "é中", failure);

        assertThat(loggedText())
                .contains("key=" + ESCAPED + "é中", "IOException: a" + ESCAPED, "b" + ESCAPED, "c" + ESCAPED);
        assertThat(Json.MAPPER.readTree(loggedJson()).get("stacktrace").asText())
                .contains("b" + ESCAPED, "\n\tat io.fairlead");
    }

    @Test
    void stack_trace_is_bounded() {
        Exception failure = new IOException(HUGE);
        for (int i = 0; i < 50; i++) {
            failure = new IOException(HUGE, failure);
            failure.addSuppressed(new IOException(HUGE));
        }

        logger.error(HUGE, failure);

        assertThat(loggedJson()).hasSizeLessThan(40_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "invalid hex byte 'S3' at index 45 of '/login?username=a&%70assword=100%S3CRET'",
                "http://user:S3CRET@host:8761/eureka",
                "http://user:S3/CRET@host/eureka",
                "username=a&password=S3CRET",
                "accessToken=S3CRET",
                "token:S3CRET",
                "user token: S3CRET",
                "user token=S3CRET",
                "--user=token:S3CRET",
                "user=token:ci token:S3CRET",
                "user token:4f1c2b9e-7a35-4d08-9c61-0e5d8b3a7f42",
                "user token:flt_0123456789abcdef",
                "unexpected flt_0123456789abcdef",
                "Authorization: Basic S3CRET",
                "X-Consul-Token: a:S3CRET",
                "{\"name\":\"a\",\"password\" : \"one \\\" S3CRET\"}",
                "{\\\"token\\\":\\\"S3CRET\\\"}",
                "password: \"one S3CRET\"",
                "<password>S3CRET</password>",
                "sent Bearer S3CRET.S3CRET",
                "bad eyJhbGciOiJSUzI1NiJ9.S3CRET.S3CRET"
            })
    void credentials_are_redacted(String text) {
        logger.debug("failed: {}", text, new IOException(new IOException(text)));

        assertThat(loggedText()).doesNotContain("S3", "CRET").contains("[redacted]");
    }

    @Test
    void password_is_not_revealed_by_truncating_its_url() {
        logger.warn("{}", "x".repeat(1460) + " http://user:S3CRET" + HUGE + "@host");

        assertThat(loggedText()).doesNotContain("S3CRET");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clients=[http://127.0.0.1:2379] key=@sys/config/a",
                "GET http://host:2379/v2/keys/@sys/a",
                "etcdserver: invalid auth token",
                "limit exceeded: 2 watches of user token:orders-prod",
                "about=[put @sys/limits/user/token:ci] user=token:db-password remote=127.0.0.1:1",
                "cross-site requests with Basic authentication are not allowed",
                "--initial-cluster-token=one"
            })
    void ordinary_messages_are_unchanged(String text) {
        logger.info(text);

        assertThat(loggedText()).endsWith(" " + text + "\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tasks_that_fail_on_a_closed_store_are_logged_only_at_debug_level(boolean hasCustomConfiguration) {
        if (hasCustomConfiguration) {
            SafeEventFilter.install(context);
        }
        logger.setLevel(Level.INFO);
        logger.error("task failed: worker={}", "quota", new StoreClosedException());
        logger.error("the log could not be written", new IOException("Input/output error"));
        logger.setLevel(Level.DEBUG);
        logger.warn("tick failed", new StoreClosedException());

        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("the log could not be written", "tick failed");
    }

    @Test
    void redaction_applies_to_a_custom_configuration_after_a_reload() {
        SafeEventFilter.install(context);
        context.reset();
        written.start();
        logger.addAppender(written);
        logger.setLevel(Level.INFO);

        logger.debug("hidden");
        logger.info("token={} key={}", "S3CRET", CONTROLS);

        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("token=[redacted] key=" + ESCAPED);
    }

    @Test
    void former_logger_name_applies_unless_the_current_one_is_configured() {
        SafeEventFilter.install(context);
        context.getLogger("io.fairlead.server").setLevel(Level.INFO);
        context.getLogger("io.fairlead.server").addAppender(written);
        context.getLogger("io.fairlead.server").setAdditive(false);
        context.getLogger("io.fairlead.server.registry").setLevel(Level.DEBUG);
        context.getLogger("io.fairlead.server.tls.FailedClients").setLevel(Level.OFF);
        var cache = context.getLogger("io.fairlead.server.service.registry.RegistryCache");

        assertThat(cache.isDebugEnabled()).isTrue();
        cache.debug("shown");
        context.getLogger("io.fairlead.server.tls.HandshakeFailureLogger").warn("silenced");
        context.getLogger("io.fairlead.server.service").setLevel(Level.INFO);
        cache.debug("hidden");

        assertThat(written.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly("shown");
    }

    @Test
    void audit_records_are_bounded_escaped_and_redacted(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("audit");
        try (AuditLog log = AuditLog.open(new AuditRules(file.toString(), false, 1, 1), Clock.systemUTC())) {
            log.done(new Audit.Deed(HUGE, "host", "put", List.of(CONTROLS), "password=S3CRET " + HUGE));
        }

        String line = Files.readString(file);
        assertThat(line).hasSizeLessThan(4000).doesNotContain("S3CRET", "\u009b", "\u2028", "\u202e");
        assertThat(Json.MAPPER.readTree(line).get("objects").get(0).asText()).isEqualTo(CONTROLS);
    }
}
