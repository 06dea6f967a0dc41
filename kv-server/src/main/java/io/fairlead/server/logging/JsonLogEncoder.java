package io.fairlead.server.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Writes each event as etcd does: a line of JSON with {@code level}, {@code ts}, {@code caller} and {@code msg}.
 *
 * <p><b>Threads:</b> any; Logback serializes the calls.
 */
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final byte[] NO_BYTES = {};

    @Override
    public byte[] headerBytes() {
        return NO_BYTES;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder(200);
        line.append("{\"level\":\"")
                .append(event.getLevel().toString().toLowerCase(Locale.ROOT))
                .append("\",\"ts\":\"")
                .append(TIME.format(Instant.ofEpochMilli(event.getTimeStamp())))
                .append("\",\"caller\":");
        quote(line, logger.substring(logger.lastIndexOf('.') + 1));
        line.append(",\"msg\":");
        quote(line, Names.named(event.getFormattedMessage()));
        if (event.getThrowableProxy() != null) {
            line.append(",\"stacktrace\":");
            quote(line, ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Appends the text as a JSON string. */
    static void quote(StringBuilder line, String text) {
        line.append('"');
        text.codePoints().forEach(character -> {
            switch (character) {
                case '"', '\\' -> line.append('\\').append((char) character);
                case '\n' -> line.append("\\n");
                case '\t' -> line.append("\\t");
                default -> LogText.append(line, character);
            }
        });
        line.append('"');
    }

    @Override
    public byte[] footerBytes() {
        return NO_BYTES;
    }
}
