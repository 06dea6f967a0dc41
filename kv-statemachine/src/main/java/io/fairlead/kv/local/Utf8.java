package io.fairlead.kv.local;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Encodes the strings of an application without changing them. */
public final class Utf8 {
    private Utf8() {}

    /**
     * Encodes a string. The JDK would replace an unpaired surrogate with '?', so that different strings became equal.
     *
     * @param what names the string in an exception
     * @throws IllegalArgumentException if the string has an unpaired surrogate, or more than {@code maxBytes} bytes
     */
    public static byte[] encode(String text, String what, int maxBytes) {
        Objects.requireNonNull(text, what);
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("the " + what + " has an unpaired surrogate at index " + index);
            }
            index += Character.charCount(codePoint);
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException(
                    "the " + what + " has " + bytes.length + " bytes in UTF-8; the limit is " + maxBytes);
        }
        return bytes;
    }
}
