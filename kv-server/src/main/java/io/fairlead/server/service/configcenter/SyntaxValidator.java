package io.fairlead.server.service.configcenter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the syntax of content, because an application that cannot parse its configuration does not start. */
final class SyntaxValidator {
    /** Matches a malformed Unicode escape, as in the Windows path {@code C:\\users}. */
    private static final Pattern BAD_ESCAPE =
            Pattern.compile("(?m)^(?![ \\t\\f]*[#!]).*?(?<!\\\\)(?:\\\\\\\\)*+(\\\\u(?![0-9a-fA-F]{4}))");

    /** Does not keep field names for later calls, because clients choose them. */
    static final JsonFactory JSON_FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final JsonFactory TOML = new TomlFactory();

    /** TOML allows a small t and z in a time, but the parser does not. */
    private static final Pattern TOML_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[Tt ]\\d\\d:[\\d:.]++z?");

    private static final int TOML_NODE_BYTES = 200;

    private SyntaxValidator() {}

    /**
     * Checks content against its type. Slow for large content.
     *
     * @throws ConfigException if it is invalid; the message gives the position and what was expected
     */
    static void check(ContentType type, String text) {
        switch (type) {
            case YAML -> YamlValidator.check(text);
            case JSON -> checkJson(text);
            case TOML -> checkToml(text);
            case PROPERTIES -> checkProperties(text);
            case TEXT -> {
                // Plain text has no syntax.
            }
        }
    }

    private static void checkJson(String text) {
        if (text.isBlank()) {
            throw syntaxError(
                    ContentType.JSON, TextPosition.format(1, 1), "the document is empty; use {} for an empty object");
        }
        parse(ContentType.JSON, JSON_FACTORY, text);
    }

    private static void checkToml(String text) {
        ConfigLimits.TOML_SEPARATORS.check(maxTomlNodes(text));
        parse(
                ContentType.TOML,
                TOML,
                TOML_TIME.matcher(text).replaceAll(time -> time.group().toUpperCase(Locale.ROOT)));
    }

    /** The TOML parser builds a tree, with at most one node for each of these characters. */
    private static long maxTomlNodes(String text) {
        return text.chars().filter(c -> "=,.[{".indexOf(c) >= 0).count();
    }

    /** An estimate of the heap for the tree that {@link #check} builds. Only TOML needs one. */
    static long treeBytes(ContentType type, String text) {
        long nodes = type == ContentType.TOML ? maxTomlNodes(text) : 0;
        return nodes > ConfigLimits.TOML_SEPARATORS.max() ? 0 : nodes * TOML_NODE_BYTES;
    }

    private static void parse(ContentType type, JsonFactory format, String text) {
        try (JsonParser parser = format.createParser(text)) {
            do {
                parser.nextToken();
                parser.finishToken();
            } while (parser.hasCurrentToken() && !parser.getParsingContext().inRoot());
            if (parser.nextToken() != null) {
                JsonLocation at = parser.currentTokenLocation();
                throw syntaxError(
                        type, TextPosition.format(at.getLineNr(), at.getColumnNr()), "unexpected text after the value");
            }
        } catch (JsonProcessingException e) {
            @Nullable JsonLocation at = e.getLocation(); // null for depth and length limit errors
            throw syntaxError(
                    type,
                    at == null ? "unknown position" : TextPosition.format(at.getLineNr(), at.getColumnNr()),
                    (e.getOriginalMessage().equals("Unknown token")
                                    ? "unexpected text; expected KEY = VALUE or [TABLE], with strings in quotes"
                                    : e.getOriginalMessage())
                            + likelyCause(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void checkProperties(String text) {
        if (!text.contains("\\u")) {
            return;
        }
        try {
            new DiscardedProperties().load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            Matcher bad = BAD_ESCAPE.matcher(text);
            throw syntaxError(
                    ContentType.PROPERTIES,
                    bad.find() ? TextPosition.formatIndex(text, bad.start(1)) : "unknown position",
                    "expected four hexadecimal digits after \\u; write a literal backslash as \\\\");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the JDK's parser decide, without the memory for its result. */
    private static final class DiscardedProperties extends Properties {
        private static final long serialVersionUID = 1L;

        @Override
        public synchronized @Nullable Object put(Object key, Object value) {
            return null;
        }
    }

    /** Names what a copy from a web page or a chat leaves behind, because a parser reports only the consequence. */
    static String likelyCause(String text) {
        if (text.stripLeading().startsWith("```")) {
            return "; remove the Markdown code fence (```)";
        }
        int space = text.indexOf('\u00A0');
        return space < 0
                ? ""
                : "; " + TextPosition.formatIndex(text, space)
                        + " has a no-break space (U+00A0), which is not a space here";
    }

    static ConfigException syntaxError(ContentType type, String position, String problem) {
        return ConfigException.invalid("invalid " + type.label() + ": " + position + ": " + problem);
    }
}
