package io.fairlead.server.logging;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.status.StatusListener;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.fairlead.server.AuditRules;
import io.fairlead.server.replica.Audit;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit records as JSON lines to standard output or to a file that is rotated by size.
 *
 * <p><b>Threads:</b> any; a dedicated thread writes. Callers never block, since that would stall the Raft log. If the
 * disk or the reader of the output is too slow, records are dropped, and a later line reports how many.
 */
public final class AuditLog implements Audit {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** The queue holds fewer lines that are longer than this, to bound its memory. */
    private static final int USUAL_LINE_CHARS = 1024;

    /** How often the file size is checked. */
    private static final double SIZE_CHECK_MILLIS = 100;

    private static final byte[] NO_BYTES = {};

    private final boolean includeReads;
    private final Clock clock;
    private final AsyncAppenderBase<String> appender = new AsyncAppenderBase<>();
    private final AtomicLong dropped = new AtomicLong();

    private AuditLog(AuditRules rules, Clock clock) {
        this.includeReads = rules.reads();
        this.clock = clock;
        Context context = new ContextBase();
        context.getStatusManager().add((StatusListener) status -> {
            if (status.getLevel() >= Status.WARN) {
                LOG.warn("cannot write the audit log: {}", status.getMessage(), status.getThrowable());
            }
        });
        OutputStreamAppender<String> output = rules.isStandardOutput() ? new ConsoleAppender<>() : file(rules, context);
        output.setContext(context);
        output.setEncoder(new LineEncoder());
        output.start();
        appender.setContext(context);
        appender.setQueueSize(LogLimits.AUDIT_QUEUE.maxInt());
        appender.setNeverBlock(true);
        appender.addAppender(output);
        appender.start();
    }

    private static RollingFileAppender<String> file(AuditRules rules, Context context) {
        RollingFileAppender<String> file = new RollingFileAppender<>();
        file.setContext(context);
        file.setFile(rules.path());
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        names.setContext(context);
        names.setParent(file);
        names.setFileNamePattern(rules.path() + ".%i");
        names.setMinIndex(1);
        names.setMaxIndex(rules.files());
        names.start();
        SizeBasedTriggeringPolicy<String> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(new FileSize((long) rules.megabytes() << 20));
        size.setCheckIncrement(Duration.buildByMilliseconds(SIZE_CHECK_MILLIS));
        size.start();
        file.setRollingPolicy(names);
        file.setTriggeringPolicy(size);
        return file;
    }

    /**
     * Opens the audit log.
     *
     * @throws IOException if the file cannot be written; the message says which
     */
    public static AuditLog open(AuditRules rules, Clock clock) throws IOException {
        if (!rules.isStandardOutput()) {
            new FileOutputStream(rules.path(), true).close();
        }
        return new AuditLog(rules, clock);
    }

    /** Encodes lines unchanged as UTF-8. */
    private static final class LineEncoder extends EncoderBase<String> {
        @Override
        public byte[] headerBytes() {
            return NO_BYTES;
        }

        @Override
        public byte[] encode(String line) {
            return line.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] footerBytes() {
            return NO_BYTES;
        }
    }

    @Override
    public boolean hearsReads() {
        return includeReads;
    }

    @Override
    public void done(Deed deed) {
        String line = format(deed);
        long weight = Math.max(line.length(), USUAL_LINE_CHARS);
        if (LogLimits.AUDIT_QUEUE.isExceededBy(appender.getNumberOfElementsInQueue() * weight / USUAL_LINE_CHARS + 1)) {
            if (dropped.getAndIncrement() == 0) {
                LOG.warn("audit log queue is full: entries are dropped, and the next entry reports how many");
            }
            return;
        }
        long missing = dropped.getAndSet(0);
        if (missing > 0) {
            appender.doAppend(beginLine()
                    .append(",\"missing\":")
                    .append(missing)
                    .append("}\n")
                    .toString());
        }
        appender.doAppend(line);
    }

    /** The objects are bounded by their producer. They are not redacted, or a key's name could hide it from the audit. */
    private String format(Deed deed) {
        StringBuilder line = beginLine();
        add(line.append(','), "user", LogText.cut(deed.user(), LogLimits.FIELD_CHARS));
        add(line.append(','), "from", deed.address());
        add(line.append(','), "call", LogText.cut(deed.call(), LogLimits.FIELD_CHARS));
        add(line.append(",\"objects\":"), deed.objects());
        add(line.append(','), "outcome", Secrets.redact(LogText.cut(deed.outcome(), LogLimits.FIELD_CHARS)));
        return line.append("}\n").toString();
    }

    private StringBuilder beginLine() {
        StringBuilder line = new StringBuilder(200);
        add(
                line.append('{'),
                "ts",
                clock.instant().truncatedTo(ChronoUnit.MILLIS).toString());
        return line;
    }

    private static void add(StringBuilder line, String name, String value) {
        JsonLogEncoder.quote(line, name);
        JsonLogEncoder.quote(line.append(':'), value);
    }

    private static void add(StringBuilder line, List<String> values) {
        line.append('[');
        for (int i = 0; i < values.size(); i++) {
            JsonLogEncoder.quote(i == 0 ? line : line.append(','), values.get(i));
        }
        line.append(']');
    }

    /** Writes the queued records and stops. */
    @Override
    public void close() {
        appender.stop();
    }
}
