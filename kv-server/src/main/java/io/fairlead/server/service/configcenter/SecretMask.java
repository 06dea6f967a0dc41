package io.fairlead.server.service.configcenter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides passwords and similar values, to keep them out of terminals and CI logs. It recognizes them by their names, in
 * any format, and is not access control.
 */
public final class SecretMask {
    /** Replaces a secret in clear text. */
    public static final String CLEAR = "********";

    /** Replaces an encrypted value. */
    public static final String ENCRYPTED = "{cipher}...";

    private static final Pattern MASK = Pattern.compile(Pattern.quote(CLEAR) + "|" + Pattern.quote(ENCRYPTED));

    private static final String NAME =
            "(?:password|passwd|passphrase|(?<![a-z])pass|pwd|secret|token(?!s(?<=max[-_.]?tokens))|credential|authorization"
                    + "|(?:api|app|access|account|private|secret|signing|master|encrypt(?:ion)?)[-_.]?key)"
                    + "s?(?:[-_.]?(?:\\d{1,3}|value|hash|base)|\\[\\d{1,3}])?";
    private static final String KEY = NAME + "\\\\?[\"']?[ \\t]*+[:=][ \\t]*+";

    /** Each alternative has one group, which is the secret. */
    private static final Pattern SECRET = Pattern.compile(
            String.join(
                    "|",
                    KEY + "\"((?:[^\"\\\\]|\\\\.)*+)\"(?=$|[\\s,;}/>])",
                    KEY + "'((?:[^']|'')*+)'(?=$|[\\s,;}/>])",
                    "<[\\w.-]{0,64}" + NAME + ">(<!\\[CDATA.*|[^<]+)",
                    NAME + "\"[ ,]++\"?value\"?[ :=]++\"((?:[^\"\\\\]|\\\\.)*+)",
                    "[?&;][\\w.-]{0,64}" + NAME + "=([^&;\\s\"'{][^&;\\s\"']*+)",
                    KEY + "(\\S.*)",
                    "^[ \\t]*+[\\w.-]{0,128}" + NAME + "[ \\t]++([^:=].*)",
                    "://[^\\s:/]{0,128}:(?!\\d++[/,])([^\\s\"]{1,256})@",
                    "[\\w]:([^\\s:]{1,256})@tcp\\(",
                    ":thin:\\w{1,128}/(\\S{1,256})@",
                    "PRIVATE KEY-----(.{8,})",
                    "(\\{cipher}[^\\s\"']*+)"),
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** Each match of {@link #NAME} or {@link #SECRET} contains one of these, in any case. */
    private static final List<String> KEYWORDS =
            List.of("pass", "pwd", "secret", "token", "credential", "authorization", "key", "@", "{cipher}");

    private static final Pattern CANDIDATE = Pattern.compile("(?i)" + NAME + "|@|PRIVATE KEY|\\{cipher}");
    private static final Pattern SECRET_KEY = Pattern.compile("(?is)" + KEY + "(.*)");
    private static final Pattern VARIABLE_NAME =
            Pattern.compile("(?i)name\"?: *+[\"']?[\\w.-]{0,128}" + NAME + "[\"', ]*+$");
    private static final Pattern NESTED_KEY = Pattern.compile("[ \\t-]*+\"?[\\w.-]++\"?:(?: ++|$)");

    /** The start of a block, or a reference to another property. */
    private static final Pattern NO_SECRET = Pattern.compile("(?:[|>][-+\\d]*+|[\\[\\]{},]*+|\\$\\{[\\w.-]++})\\s*+");

    /** A boolean that is a whole value or a field of an inline object. The console's secrets.js has the same pattern. */
    private static final Pattern BOOLEAN = Pattern.compile(
            "^(?:- )?[\"']?(?:yes|no|on|off)[\"']?(?:\\s*$|\\s+(?=#))"
                    + "|(?:^|[{,]|(?<=,)) {0,8}(?:- )?(?:[\"']?[\\w./*-]{1,128}[\"']? ?[:=] {0,8})?"
                    + "[\"']?(?:true|false)[\"']?(?:\\s*$|\\s+(?=#)|\\s*[,}\\]]+\\s*)",
            Pattern.CASE_INSENSITIVE);

    /** Lines that are indented further belong to a secret. */
    private int keyIndent = Integer.MAX_VALUE;

    private boolean hasNestedKeys;
    private boolean isContinued;
    private boolean followsVariableName;

    /** The text that ends a secret of several lines; empty outside of one. */
    private String terminator = "";

    private SecretMask() {}

    /** Returns a text with the same number of lines, each ending in a line feed, without its secrets. */
    public static String apply(String text) {
        SecretMask mask = new SecretMask();
        SecretMask beforeConflict = null;
        StringBuilder masked = new StringBuilder();
        for (String line : TextDiff.lines(text)) {
            // Both sides of a conflict continue the lines before it.
            if (TextMerge.hasMarkers(line)) {
                beforeConflict = line.startsWith("<") ? mask.copy() : null;
                masked.append(line);
            } else if (beforeConflict != null && line.equals("=======")) {
                mask = beforeConflict;
                masked.append(line);
            } else {
                masked.append(mask.next(line));
            }
            masked.append('\n');
        }
        return masked.toString();
    }

    private SecretMask copy() {
        SecretMask copy = new SecretMask();
        copy.keyIndent = keyIndent;
        copy.hasNestedKeys = hasNestedKeys;
        copy.isContinued = isContinued;
        copy.followsVariableName = followsVariableName;
        copy.terminator = terminator;
        return copy;
    }

    private String next(String line) {
        if (line.isBlank()) {
            isContinued = false;
            return line;
        }
        int indent = line.length() - line.stripLeading().length();
        if (isContinued || !terminator.isEmpty()) {
            terminator = line.contains(terminator) ? "" : terminator;
            isContinued = line.endsWith("\\");
            return hideFrom(line, indent);
        }
        if (indent > keyIndent || (hasNestedKeys && indent == keyIndent && line.startsWith("- ", indent))) {
            Matcher key = NESTED_KEY.matcher(line);
            return hideFrom(line, hasNestedKeys && key.lookingAt() ? key.end() : indent);
        }
        boolean isCandidate = mayHaveSecret(line);
        if (!line.startsWith("#", indent)) {
            boolean isValue = followsVariableName && line.matches("\\s*+\"?value\"?: .*");
            followsVariableName = false;
            keyIndent = Integer.MAX_VALUE;
            if (isCandidate) {
                findContinuation(line, indent);
            }
            if (isValue) {
                keyIndent = indent;
                return hideFrom(line, line.indexOf(':') + 2);
            }
        }
        return isCandidate
                ? SECRET.matcher(line).replaceAll(match -> Matcher.quoteReplacement(hideGroup(line, match)))
                : line;
    }

    /** The patterns are tried at every position of a line, which is too slow for all lines of a large document. */
    private static boolean mayHaveSecret(String line) {
        return KEYWORDS.stream().anyMatch(line.toLowerCase(Locale.ROOT)::contains)
                && CANDIDATE.matcher(line).find();
    }

    /** Records whether the following lines belong to a secret. */
    private void findContinuation(String line, int indent) {
        followsVariableName = VARIABLE_NAME.matcher(line).find();
        Matcher key = SECRET_KEY.matcher(line);
        if (key.find()) {
            String value = key.group(1).strip();
            keyIndent = line.startsWith("- ", indent) ? indent + 2 : indent;
            hasNestedKeys = value.isEmpty() || value.equals("{") || value.startsWith("#");
            isContinued = line.endsWith("\\");
            if ((value.startsWith("\"\"\"") || value.startsWith("'''"))
                    && value.indexOf(value.substring(0, 3), 3) < 0) {
                terminator = value.substring(0, 3);
            }
        }
        if (terminator.isEmpty() && line.contains("PRIVATE KEY-----") && !line.contains("-----END")) {
            terminator = "-----END";
        }
    }

    private static String hideGroup(String line, MatchResult match) {
        int group = 1;
        while (match.start(group) < 0) {
            group++;
        }
        return line.substring(match.start(), match.start(group))
                + hide(match.group(group))
                + line.substring(match.end(group), match.end());
    }

    private static String hideFrom(String line, int start) {
        return line.substring(0, start) + hide(line.substring(start));
    }

    /** Returns whether a line of a masked text has a mask. */
    public static boolean isMasked(String line) {
        return line.contains(CLEAR) || line.contains(ENCRYPTED);
    }

    /** Returns what the masks of a line stand for. */
    static List<String> hiddenParts(String line, String masked) {
        String[] visible = MASK.split(masked, -1);
        List<String> hidden = new ArrayList<>();
        int start = visible[0].length();
        for (int i = 1; i < visible.length; i++) {
            int end = i == visible.length - 1 ? line.length() - visible[i].length() : line.indexOf(visible[i], start);
            if (end < start) {
                return List.of(line); // Asterisks next to a mask make its position ambiguous.
            }
            hidden.add(line.substring(start, end));
            start = end + visible[i].length();
        }
        return hidden;
    }

    private static String hide(String value) {
        StringBuilder shown = new StringBuilder();
        int end = 0;
        for (Matcher visible = BOOLEAN.matcher(value); visible.find(); end = visible.end()) {
            shown.append(hideAll(value.substring(end, visible.start()))).append(visible.group());
        }
        return shown.append(hideAll(value.substring(end))).toString();
    }

    private static String hideAll(String value) {
        if (NO_SECRET.matcher(value).matches()) {
            return value;
        }
        return value.matches("[\"']?\\{cipher}.*") ? ENCRYPTED : CLEAR;
    }
}
