package io.fairlead.server.service.secrets;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value in Spring Cloud Config's notation, without {@code {cipher}}. Prefixes such as {@code {key:name}} select a key
 * from a key store there, and have no effect with a symmetric key.
 *
 * @param prefixes the prefixes, without the {@code {plain}} that may end them
 * @param text the rest
 */
public record CipherText(String prefixes, String text) {
    /** Marks an encrypted value in a document. */
    public static final String MARKER = "{cipher}";

    private static final String END_OF_PREFIXES = "{plain}";

    /** Stricter than Spring's, which takes a JSON object for a prefix and leaves it unencrypted. */
    private static final Pattern PREFIXES = Pattern.compile("(?:\\{[\\w.-]++:[^{}]*+})*+");

    /** Splits a value after its prefixes. */
    public static CipherText parse(String value) {
        Matcher matcher = PREFIXES.matcher(value);
        int end = matcher.lookingAt() ? matcher.end() : 0;
        return new CipherText(
                value.substring(0, end),
                value.substring(value.startsWith(END_OF_PREFIXES, end) ? end + END_OF_PREFIXES.length() : end));
    }

    @Override
    public String toString() {
        return "CipherText"; // The text may be one that is about to be encrypted.
    }
}
