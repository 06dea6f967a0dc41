package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.Escapes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits an input line into words and quoted strings with Go's escape sequences. */
public final class LineTokenizer {
    /** A regular expression for a double-quoted string with backslash escapes. */
    static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*\"";

    private static final Pattern WORD = Pattern.compile(QUOTED + "|'[^']*'|[^'\"\\s]\\S*[^'\"\\s]?");

    private LineTokenizer() {}

    /** Splits a line into command arguments, and removes their quotes. */
    public static List<String> tokenize(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        while (word.find()) {
            String text = word.group();
            words.add(
                    switch (text.charAt(0)) {
                        case '"' -> LosslessUtf8.decode(unquote(text));
                        case '\'' -> text.substring(1, text.length() - 1);
                        default -> text;
                    });
        }
        return words;
    }

    /** Returns the contents of a double-quoted string, with its escape sequences decoded. */
    public static ByteString unquote(String quoted) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int at = 1; at < quoted.length() - 1; at++) {
            char c = quoted.charAt(at);
            if (c != '\\') {
                int next = quoted.offsetByCodePoints(at, 1);
                bytes.writeBytes(quoted.substring(at, next).getBytes(StandardCharsets.UTF_8));
                at = next - 1;
                continue;
            }
            char kind = quoted.charAt(++at);
            int control = Escapes.CONTROLS.indexOf(kind);
            if (control >= 0) {
                bytes.write(Escapes.FIRST_CONTROL + control);
            } else if (kind == '"' || kind == '\\') {
                bytes.write(kind);
            } else {
                at = readNumericEscape(quoted, at, bytes);
            }
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }

    /**
     * Decodes an escape such as {@code x61}, {@code 141}, {@code u0061} or {@code U00000061}, and returns the index of
     * its last character.
     */
    private static int readNumericEscape(String quoted, int at, ByteArrayOutputStream bytes) {
        char kind = quoted.charAt(at);
        boolean isOctal = kind >= '0' && kind <= '7';
        int from = isOctal ? at : at + 1;
        int to = from + (isOctal ? 3 : kind == 'x' ? 2 : kind == 'u' ? 4 : kind == 'U' ? 8 : 0);
        Integer value = to < quoted.length() ? parseCodePoint(quoted.substring(from, to), isOctal ? 8 : 16) : null;
        if (value == null) {
            throw new CommandException(
                    CommandException.BAD_INPUT, quoted + " contains an invalid escape sequence: \\" + kind);
        }
        if (isOctal || kind == 'x') {
            bytes.write(value);
        } else {
            bytes.writeBytes(Character.toString(value).getBytes(StandardCharsets.UTF_8));
        }
        return to - 1;
    }

    private static @Nullable Integer parseCodePoint(String digits, int radix) {
        try {
            int value = Integer.parseInt(digits, radix);
            return Character.isValidCodePoint(value) ? value : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
