package io.fairlead.cli.kvctl.command;

import io.fairlead.server.common.Durations;
import java.math.BigDecimal;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations in options, and formats them in Go's syntax as etcd's tools do: {@code 5s}, {@code 1m30s}, {@code 500ms}. */
final class GoDurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        Duration duration = Durations.parseUnsigned(text)
                .orElseThrow(() -> new TypeConversionException(
                        "invalid duration '" + text + "': use a value such as 5s, 1m30s or 500ms"));
        // The commands call toNanos(), which throws above 292 years. Such a value wraps around instead.
        return Duration.ofNanos(duration.getSeconds() * 1_000_000_000L + duration.getNano());
    }

    /** Formats a duration like Go's {@code Duration.String}. */
    static String format(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos >= 60_000_000_000L) {
            long minutes = nanos / 60_000_000_000L;
            return (minutes >= 60 ? minutes / 60 + "h" : "") + minutes % 60 + "m"
                    + formatDecimal(nanos % 60_000_000_000L, 9) + "s";
        }
        if (nanos == 0 || nanos >= 1_000_000_000) {
            return formatDecimal(nanos, 9) + "s";
        }
        return nanos >= 1_000_000
                ? formatDecimal(nanos, 6) + "ms"
                : nanos >= 1_000 ? formatDecimal(nanos, 3) + "µs" : nanos + "ns";
    }

    private static String formatDecimal(long nanos, int scale) {
        return BigDecimal.valueOf(nanos, scale).stripTrailingZeros().toPlainString();
    }
}
