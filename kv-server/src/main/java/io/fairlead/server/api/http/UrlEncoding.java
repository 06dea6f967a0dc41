package io.fairlead.server.api.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decodes paths, queries and forms. The decoders of the JDK and of Netty replace invalid bytes without an error, and
 * Netty's ends a value at a semicolon.
 */
public final class UrlEncoding {
    /** Any other name may be a part of a secret whose ampersand was not escaped. */
    private static final Pattern QUOTABLE_NAME = Pattern.compile("[\\w.-]{1,64}");

    private UrlEncoding() {}

    /** A field whose value is not valid in its charset. That is an error only if the route uses the value. */
    private record InvalidField(String name, WebException problem) implements Map.Entry<String, String> {
        @Override
        public String getKey() {
            return name;
        }

        @Override
        public String getValue() {
            throw problem;
        }

        @Override
        public String setValue(String value) {
            throw new UnsupportedOperationException();
        }
    }

    /**
     * Parses a query as the transport received it. Throws a {@link WebException} if it is malformed.
     *
     * @param isStrict whether reading a value that is not UTF-8 throws too; otherwise its invalid bytes are replaced
     */
    public static List<Map.Entry<String, String>> parseQuery(String query, boolean isStrict) {
        return parse(bytesOf(query), UTF_8, "query", isStrict);
    }

    /** Decodes a part of a path, where a plus sign is not a space. Throws a {@link WebException} if it is malformed. */
    public static String decodePath(String part) {
        if (isPlainAscii(part)) {
            return part;
        }
        byte[] bytes = bytesOf(part.replace("+", "%2B"));
        return toText(unescape(bytes, 0, bytes.length, "path", ""), UTF_8, "path", "");
    }

    private static boolean isPlainAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '%' || text.charAt(i) > 0x7F) {
                return false;
            }
        }
        return true;
    }

    /** The transport makes one character of each byte, also of those that a client such as curl has not escaped. */
    private static byte[] bytesOf(String target) {
        return target.getBytes(ISO_8859_1);
    }

    /** Parses fields that only ampersands separate. {@code place} is "query" or "form". */
    static List<Map.Entry<String, String>> parse(byte[] bytes, Charset charset, String place, boolean isStrict) {
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        for (int start = 0; start < bytes.length; ) {
            int end = indexOf(bytes, '&', start, bytes.length);
            if (end > start) {
                FormFields.checkCount(fields.size() + 1);
                int equals = indexOf(bytes, '=', start, end);
                String name = toText(unescape(bytes, start, equals, place, ""), charset, place, "");
                ByteBuffer value = unescape(bytes, Math.min(equals + 1, end), end, place, name);
                fields.add(
                        isStrict
                                ? field(name, value, charset, place)
                                : Map.entry(name, charset.decode(value).toString()));
            }
            start = end + 1;
        }
        return fields;
    }

    private static int indexOf(byte[] bytes, char wanted, int from, int to) {
        int index = from;
        while (index < to && bytes[index] != wanted) {
            index++;
        }
        return index;
    }

    private static ByteBuffer unescape(byte[] bytes, int from, int to, String place, String name) {
        ByteBuffer plain = ByteBuffer.allocate(to - from);
        int i = from;
        while (i < to) {
            if (bytes[i] != '%') {
                plain.put(bytes[i] == '+' ? (byte) ' ' : bytes[i]);
                i++;
            } else if (i + 2 < to && HexFormat.isHexDigit(bytes[i + 1]) && HexFormat.isHexDigit(bytes[i + 2])) {
                plain.put((byte) (HexFormat.fromHexDigit(bytes[i + 1]) << 4 | HexFormat.fromHexDigit(bytes[i + 2])));
                i += 3;
            } else {
                throw invalid(place, name, "% must be followed by two hexadecimal digits; write a literal % as %25");
            }
        }
        return plain.flip();
    }

    static Map.Entry<String, String> field(String name, ByteBuffer value, Charset charset, String place) {
        try {
            return Map.entry(name, toText(value, charset, place, name));
        } catch (WebException e) {
            return new InvalidField(name, e);
        }
    }

    private static String toText(ByteBuffer bytes, Charset charset, String place, String name) {
        try {
            return charset.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw invalid(
                    place,
                    name,
                    "the text is not valid " + charset.name() + "; convert it to UTF-8"
                            + (place.equals("form")
                                    ? ", or name its charset in the Content-Type header, for example charset=GBK"
                                    : ""));
        }
    }

    private static WebException invalid(String place, String name, String problem) {
        String field = QUOTABLE_NAME.matcher(name).matches() ? " in '" + name + "'" : "";
        return new WebException(400, "invalid " + place + " encoding" + field + ": " + problem);
    }
}
