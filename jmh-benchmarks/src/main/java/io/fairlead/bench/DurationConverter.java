package io.fairlead.bench;

import io.fairlead.server.common.Durations;
import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 500ms}, {@code 30s} and {@code 2m}. */
final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern TOO_LARGE = Pattern.compile("(?<![\\d.,])\\d{10}");

    @Override
    public Duration convert(String value) {
        return Durations.parseUnsigned(value)
                .filter(any -> !TOO_LARGE.matcher(value).find())
                .orElseThrow(
                        () -> new TypeConversionException("'" + value + "' is not a time such as 500ms, 30s or 2m"));
    }
}
