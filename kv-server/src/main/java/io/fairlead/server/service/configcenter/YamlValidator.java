package io.fairlead.server.service.configcenter;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Checks the syntax of YAML, and what its aliases and merge keys would expand to, without building a tree. Tags are not
 * resolved, because their meaning is up to the application.
 */
public final class YamlValidator {
    private static final String MERGE = "<<";

    private static final Pattern RESERVED = Pattern.compile("found character '([@`%])");
    private static final Resolver RESOLVER = new Resolver();

    /** No standard tag is longer. */
    private static final int FREE_TAG_LENGTH = 32;

    /** Stands for an anchor whose value has not ended yet. */
    private static final Size OPEN = new Size(0, 0, 0);

    private final ParserImpl parser;
    private final boolean rejectsDuplicateKeys;
    private final Map<String, Size> anchors = new HashMap<>();
    private long addedValues;
    private long addedCharacters;

    /** The size of a value after its aliases have been expanded. */
    private record Size(long values, long characters, int depth) {}

    private YamlValidator(String text, boolean rejectsDuplicateKeys) {
        this.parser = YamlText.parser(text);
        this.rejectsDuplicateKeys = rejectsDuplicateKeys;
    }

    /** Checks a stored document before it is expanded. Throws {@link YAMLException} or {@link ConfigException} if it is invalid. */
    public static void checkLimits(String text) {
        new YamlValidator(text, false).readParts();
    }

    /** Checks new content. Duplicate keys are rejected, as the parsers of many applications do. */
    static void check(String text) {
        check(text, true);
    }

    /** Like {@link #checkLimits}, but a syntax error is a {@link ConfigException} that gives its position. */
    public static void check(String text, boolean rejectsDuplicateKeys) {
        try {
            new YamlValidator(text, rejectsDuplicateKeys).readParts();
        } catch (MarkedYAMLException e) {
            throw SyntaxValidator.syntaxError(
                    ContentType.YAML, position(e.getProblemMark()), explain(e) + SyntaxValidator.likelyCause(text));
        } catch (YAMLException e) {
            throw ConfigException.invalid("invalid yaml: " + e.getMessage());
        }
    }

    /** The parser's message for a character that YAML reserves is about indentation. */
    private static String explain(MarkedYAMLException failure) {
        Matcher reserved = RESERVED.matcher(failure.getProblem());
        return reserved.lookingAt()
                ? "a value that starts with " + reserved.group(1) + " must be in quotes"
                        + (reserved.group(1).equals("@")
                                ? "; a Maven placeholder such as @project.version@ is not filled in"
                                : "")
                : failure.getProblem() + context(failure);
    }

    /** Names the construct being parsed and its start, because an unclosed one is detected only at the end of input. */
    private static String context(MarkedYAMLException failure) {
        return failure.getContext() == null || failure.getContextMark() == null
                ? ""
                : " (" + failure.getContext() + " that begins at " + position(failure.getContextMark()) + ")";
    }

    private static String position(@Nullable Mark mark) {
        return mark == null ? "unknown position" : TextPosition.format(mark.getLine() + 1L, mark.getColumn() + 1L);
    }

    private void readParts() {
        int parts = 0;
        while (!parser.checkEvent(Event.ID.StreamEnd)) {
            if (parser.getEvent().is(Event.ID.DocumentStart)) {
                ConfigLimits.PARTS.check(++parts);
                anchors.clear();
                var unused = readValue(0);
            }
        }
    }

    private Size readValue(int depth) {
        NodeEvent event = (NodeEvent) parser.getEvent();
        if (event instanceof AliasEvent) {
            return expandAlias(event, depth);
        }
        String anchor = event.getAnchor();
        if (anchor != null) {
            anchors.put(anchor, OPEN);
        }
        Size size;
        if (event instanceof ScalarEvent scalar) {
            addTag(scalar.getTag());
            size = new Size(1, scalar.getValue().length(), 0);
        } else {
            addTag(((CollectionStartEvent) event).getTag());
            size = readCollection(event.is(Event.ID.MappingStart), depth);
        }
        if (anchor != null) {
            anchors.replace(anchor, OPEN, size); // An inner value may have taken the name.
        }
        return size;
    }

    private Size readCollection(boolean isMapping, int depth) {
        ConfigLimits.NESTING.check(depth);
        Set<String> keys = new HashSet<>();
        Size size = new Size(1, 0, 0);
        for (boolean isKey = isMapping;
                !parser.checkEvent(isMapping ? Event.ID.MappingEnd : Event.ID.SequenceEnd);
                isKey = isMapping && !isKey) {
            if (isKey
                    && rejectsDuplicateKeys
                    && parser.peekEvent() instanceof ScalarEvent key
                    && !key.getValue().equals(MERGE)
                    && !keys.add(identity(key))) {
                throw error(key, "duplicate key '" + key.getValue() + "'");
            }
            // A merge key puts the entries of its value at its own level.
            boolean isMerge = isKey
                    && parser.peekEvent() instanceof ScalarEvent key
                    && key.getValue().equals(MERGE);
            if (isMerge) {
                parser.getEvent();
                isKey = false;
            }
            int levels = isMerge && parser.checkEvent(Event.ID.Alias) ? 0 : 1;
            Size inner = readValue(depth + levels);
            size = new Size(
                    size.values + inner.values,
                    size.characters + inner.characters,
                    Math.max(size.depth, inner.depth + levels));
        }
        parser.getEvent();
        return size;
    }

    /** The number 1 and the string "1" are different keys. */
    private static String identity(ScalarEvent key) {
        boolean isString = !key.isPlain()
                || RESOLVER.resolve(NodeId.scalar, key.getValue(), true).equals(Tag.STR);
        return (isString ? "'" : " ") + key.getValue();
    }

    private Size expandAlias(NodeEvent alias, int depth) {
        Size size = anchors.get(alias.getAnchor());
        if (size == null) {
            throw error(alias, "found undefined alias " + alias.getAnchor());
        }
        if (size.equals(OPEN)) {
            throw error(alias, "the alias " + alias.getAnchor() + " is inside the value that it refers to");
        }
        addedValues += size.values;
        addedCharacters += size.characters;
        ConfigLimits.ALIAS_VALUES.check(addedValues);
        ConfigLimits.ALIAS_CHARACTERS.check(addedCharacters);
        ConfigLimits.NESTING.check(depth + size.depth - 1L);
        return size;
    }

    /** A short tag handle can stand for a long prefix. */
    private void addTag(@Nullable String tag) {
        addedCharacters += tag == null ? 0 : Math.max(0, tag.length() - FREE_TAG_LENGTH);
        ConfigLimits.ALIAS_CHARACTERS.check(addedCharacters);
    }

    private static ConfigException error(Event event, String problem) {
        return SyntaxValidator.syntaxError(ContentType.YAML, position(event.getStartMark()), problem);
    }
}
