package io.fairlead.cli.kvctl.output;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Escapes bytes for display on a terminal, or as a quoted string in Go's syntax. */
public final class Escapes {
    /** The escape letters of consecutive control characters, starting at {@link #FIRST_CONTROL}. */
    public static final String CONTROLS = "abtnvfr";

    public static final int FIRST_CONTROL = 7;

    private Escapes() {}

    /** Escapes invalid UTF-8 and control characters, except newlines and tabs, for display on a terminal. */
    static String escapeForTerminal(ByteString bytes) {
        return escape(bytes, false);
    }

    /** Escapes bytes for a single line of output, including newlines and tabs. */
    public static String singleLine(ByteString bytes) {
        return escapeForTerminal(bytes).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** Returns the bytes as a double-quoted string, like Go's {@code %q}. */
    public static String quoted(ByteString bytes) {
        return '"' + escape(bytes, true) + '"';
    }

    /** Formats each byte as a hexadecimal escape, such as {@code \x61}. */
    public static String hex(ByteString bytes) {
        StringBuilder hex = new StringBuilder(bytes.size() * 4);
        for (int i = 0; i < bytes.size(); i++) {
            hex.append(hexByte(bytes.byteAt(i)));
        }
        return hex.toString();
    }

    private static String hexByte(byte value) {
        return String.format(Locale.ROOT, "\\x%02x", value & 0xff);
    }

    private static String escape(ByteString bytes, boolean quotes) {
        StringBuilder text = new StringBuilder(bytes.size() + 8);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.size() + 1);
        CoderResult result;
        do {
            result = decoder.decode(in, out, true);
            appendEscaped(text, out.flip(), quotes);
            out.clear();
            for (int i = 0; result.isError() && i < result.length(); i++) {
                text.append(hexByte(in.get()));
            }
        } while (result.isError());
        return text.toString();
    }

    private static void appendEscaped(StringBuilder text, CharBuffer chars, boolean quotes) {
        chars.codePoints().forEach(c -> {
            if (quotes && (c == '"' || c == '\\')) {
                text.append('\\').append((char) c);
            } else if (isPrintable(c) || (!quotes && (c == '\n' || c == '\t'))) {
                text.appendCodePoint(c);
            } else if (c >= FIRST_CONTROL && c < FIRST_CONTROL + CONTROLS.length()) {
                text.append('\\').append(CONTROLS.charAt(c - FIRST_CONTROL));
            } else if (c < 0x80) {
                text.append(hexByte((byte) c));
            } else {
                text.append(String.format(Locale.ROOT, c < 0x10000 ? "\\u%04x" : "\\U%08x", c));
            }
        });
    }

    private static boolean isPrintable(int c) {
        if (c < 0x7f) {
            return c >= ' ';
        }
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SPACE_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
