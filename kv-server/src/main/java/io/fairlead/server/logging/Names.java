package io.fairlead.server.logging;

import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Logback converter that adds member and group names to the numeric ids in messages, and prints member ids in
 * hexadecimal, as clients do: {@code 8e9e05c52164694d(n1)}.
 *
 * <p><b>Threads:</b> any.
 */
public final class Names extends MessageConverter {
    /** Member ids are hashes; no other logged numbers are this long. */
    private static final Pattern DECIMAL = Pattern.compile("-?\\d{16,20}");

    private static final Pattern NUMBERS =
            Pattern.compile("\\bgroup=(\\d{1,18})\\b|(?<![\\w./-])(" + DECIMAL + "|[0-9a-f]{12,16})\\b");

    @Override
    public String convert(ILoggingEvent event) {
        return named(SafeEvent.format(event));
    }

    /** Adds the names of all members and groups that the text mentions. */
    static String named(String text) {
        return NUMBERS.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) != null
                                ? found.group() + inBrackets(KnownNames.groupName(Long.parseLong(found.group(1))))
                                : member(found.group(2))));
    }

    private static String member(String number) {
        boolean isDecimal = DECIMAL.matcher(number).matches();
        String name = number.length() > 16 || number.startsWith("-")
                ? null
                : KnownNames.memberName(Long.parseUnsignedLong(number, 16));
        if (name != null || !isDecimal) {
            return number + inBrackets(name);
        }
        long id = new BigInteger(number).longValue();
        return Long.toHexString(id) + inBrackets(KnownNames.memberName(id));
    }

    private static String inBrackets(@Nullable String name) {
        return name == null ? "" : "(" + name + ")";
    }
}
