package io.fairlead.server.adapter.eureka;

import java.util.HexFormat;

/**
 * Converts between metadata keys and XML element names. Invalid characters are escaped as in XStream, the format that
 * Eureka servers and clients read.
 */
final class XmlNameEscaper {
    private static final int CODE_DIGITS = 4;

    private XmlNameEscaper() {}

    static String escape(String name) {
        StringBuilder escaped = new StringBuilder(name.length() + 8);
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '_') {
                escaped.append("__");
            } else if (c == '$') {
                escaped.append("_-");
            } else if (i == 0 ? isNameStart(c) : isNamePart(c)) {
                escaped.append(c);
            } else {
                escaped.append("_.").append(HexFormat.of().toHexDigits(c));
            }
        }
        return escaped.toString();
    }

    private static boolean isNameStart(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    private static boolean isNamePart(char c) {
        return isNameStart(c) || (c >= '0' && c <= '9') || c == '-' || c == '.';
    }

    static String unescape(String name) {
        StringBuilder plain = new StringBuilder(name.length());
        int at = 0;
        while (at < name.length()) {
            char c = name.charAt(at);
            char next = c == '_' && at + 1 < name.length() ? name.charAt(at + 1) : 0;
            if (next == '_' || next == '-') {
                plain.append(next == '_' ? '_' : '$');
                at += 2;
            } else if (next == '.' && isHexCode(name, at + 2)) {
                plain.append((char) Integer.parseInt(name, at + 2, at + 2 + CODE_DIGITS, 16));
                at += 2 + CODE_DIGITS;
            } else {
                plain.append(c);
                at++;
            }
        }
        return plain.toString();
    }

    private static boolean isHexCode(String name, int from) {
        return name.length() >= from + CODE_DIGITS
                && name.substring(from, from + CODE_DIGITS).chars().allMatch(c -> Character.digit(c, 16) >= 0);
    }
}
