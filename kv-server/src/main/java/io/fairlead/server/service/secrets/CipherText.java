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

    private static final Pattern PREFIXES = Pattern.compile("(?:\\{[\\w.-]++:[^{}]*+})*+");

    /** Prefixes stay unencrypted. Spring takes anything in braces with a colon for one, even a JSON object. */
    private static final Pattern KNOWN_PREFIXES = Pattern.compile("(?:\\{(?:key|secret|name|profiles):[^{}]*+})*+");

    /** Splits an encrypted value after its prefixes. */
    static CipherText parse(String value) {
        return split(PREFIXES, value);
    }

    /** Splits a text that is to be encrypted after its prefixes. */
    public static CipherText ofClearText(String value) {
        return split(KNOWN_PREFIXES, value);
    }

    private static CipherText split(Pattern prefixes, String value) {
        Matcher matcher = prefixes.matcher(value);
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
