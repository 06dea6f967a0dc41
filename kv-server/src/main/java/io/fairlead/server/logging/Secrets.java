package io.fairlead.server.logging;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes credentials from text. This is a safety net for the messages of libraries, which quote their input. The
 * server's own messages must not contain credentials in the first place.
 *
 * <p>Does not depend on a logging library. <b>Threads:</b> any.
 */
public final class Secrets {
    private static final String KEEP_FIRST_GROUP = "$1[redacted]";

    /** The second form is a password with an unescaped slash; a port followed by a path is not one. */
    private static final Pattern USER_INFO =
            Pattern.compile("(://)(?:[^\\s/]*|[^\\s/:@\\[]*+:(?!\\d{1,5}[/,\\]])\\S{0,256})(?=@)");

    /** The word "token", except in a flag that is no secret and in the user name {@code token:NAME} of an API token. */
    private static final String TOKEN = "(?<!--auth-|cluster-)"
            + "(?!(?<=\\buser[ =/])(?<!--user.)token:(?!\\p{XDigit}{8}-\\p{XDigit}{4}-)\\p{Alnum})token";

    private static final String NAME = "(?i)((?:password|passwd|passphrase|pwd|secret|" + TOKEN
            + "|authorization|credentials?|(?:api|access|secret)[-_]?key|cookie|sec-websocket-protocol)";

    /** The first group of each pattern is kept, and the rest is replaced. */
    private static final List<Pattern> PATTERNS = List.of(
            USER_INFO,
            // A whole query string, because the names of its parameters may be encoded.
            Pattern.compile("(\\?)(?=[^\\s=?]*+=)\\S+"),
            // A quoted value, as in JSON. Its end may be missing, or hidden by escapes, so the rest of the line goes.
            Pattern.compile(NAME + "\\\\*+[\"']? *+[=:] *+\\\\*+[\"']).*"),
            Pattern.compile(
                    NAME + "(?:\\\\*+[\"'])?(?: *+[=:] *+|%3D|>))(?:(?:basic|bearer|digest) ++)?[^\\s\"'\\\\]\\S*"),
            Pattern.compile("\\b((?:Basic|Bearer) )(?![a-z]++(?![\\w+/=]))[\\w+/=.-]{8,}"),
            // A JSON Web Token, a generated API token, and a token of the type "simple".
            Pattern.compile("()\\b(?:eyJ[\\w.-]{16,}|flt_\\p{XDigit}{16,}|[A-Za-z]{16}\\.\\d++\\b)"),
            // Netty quotes bytes that it cannot decode.
            Pattern.compile("(invalid hex byte |SSL/TLS record: |received bytes: |first 5 bytes: )\\S+"));

    private Secrets() {}

    /** Removes user names and passwords from the URLs in a text. */
    public static String redactUrls(String text) {
        return USER_INFO.matcher(text).replaceAll(KEEP_FIRST_GROUP);
    }

    /** Removes everything that looks like a credential. The caller bounds the length. */
    static String redact(String text) {
        String redacted = text;
        for (Pattern pattern : PATTERNS) {
            redacted = pattern.matcher(redacted).replaceAll(KEEP_FIRST_GROUP);
        }
        return redacted;
    }
}
