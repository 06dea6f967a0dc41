package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads properties as Spring Boot does. Unlike {@link java.util.Properties}, it keeps their order, expands
 * {@code list[]=a,b}, and starts a new part at {@code #---}.
 */
final class PropertiesReader {
    private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \t\f]*");
    private static final String BLANKS = " \t\f";

    private final String line;
    private int position;

    private PropertiesReader(String line) {
        this.line = line;
    }

    /** Returns the parts that are not empty. */
    static List<Map<String, Object>> read(String text, ExpansionMeter meter) {
        List<Map<String, Object>> parts = new ArrayList<>();
        Map<String, Object> part = new LinkedHashMap<>();
        char previousComment = 0;
        for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
            String line = lines.next();
            String content = skipBlanks(line);
            if (!content.startsWith("#") && !content.startsWith("!")) {
                previousComment = 0;
                new PropertiesReader(joinContinued(content, lines)).addTo(part, meter);
            } else if (content.charAt(0) != previousComment
                    && SEPARATOR.matcher(line).matches()) {
                if (!part.isEmpty()) {
                    parts.add(part);
                    ConfigLimits.PARTS.check(parts.size());
                    part = new LinkedHashMap<>();
                }
            } else {
                previousComment = content.charAt(0);
                if (part.isEmpty() && !parts.isEmpty()) {
                    part = parts.remove(parts.size() - 1); // The hyphens were the first line of a comment.
                }
            }
        }
        if (!part.isEmpty()) {
            parts.add(part);
        }
        return parts;
    }

    private static String skipBlanks(String text) {
        PropertiesReader reader = new PropertiesReader(text);
        reader.skipBlanks();
        return text.substring(reader.position);
    }

    private void skipBlanks() {
        while (isAt(BLANKS)) {
            position++;
        }
    }

    /** A line that ends with an odd number of backslashes is continued. */
    private static String joinContinued(String first, Iterator<String> following) {
        StringBuilder joined = new StringBuilder();
        String line = first;
        while (true) {
            int end = line.length();
            while (end > 0 && line.charAt(end - 1) == '\\') {
                end--;
            }
            if ((line.length() - end) % 2 == 0) {
                return joined.append(line).toString();
            }
            joined.append(line, 0, line.length() - 1);
            line = following.hasNext() ? skipBlanks(following.next()) : "";
        }
    }

    private void addTo(Map<String, Object> part, ExpansionMeter meter) {
        String name = readUntil("=:" + BLANKS).trim();
        skipBlanks();
        position += isAt("=:") ? 1 : 0;
        boolean isList = name.endsWith("[]");
        int index = 0;
        while (!name.isEmpty() && (index == 0 || position < line.length())) {
            skipBlanks();
            String key = isList ? name.substring(0, name.length() - 1) + index + "]" : name;
            String value = readUntil(isList ? "," : "");
            meter.add((long) key.length() + value.length());
            part.put(key, value);
            position++;
            index++;
        }
    }

    private boolean isAt(String characters) {
        return position < line.length() && characters.indexOf(line.charAt(position)) >= 0;
    }

    private String readUntil(String delimiters) {
        StringBuilder text = new StringBuilder();
        while (position < line.length() && !isAt(delimiters)) {
            char next = line.charAt(position++);
            text.append(next == '\\' ? readEscaped() : next);
        }
        return text.toString();
    }

    private char readEscaped() {
        char escaped = line.charAt(position++);
        if (escaped != 'u') {
            int control = "trnf".indexOf(escaped);
            return control < 0 ? escaped : "\t\r\n\f".charAt(control);
        }
        position += 4;
        if (position > line.length()
                || !line.substring(position - 4, position).chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("a backslash and u must be followed by four hexadecimal digits");
        }
        return (char) HexFormat.fromHexDigits(line, position - 4, position);
    }
}
