package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.YamlText;
import io.fairlead.server.service.configcenter.YamlValidator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads YAML into maps and lists, straight from the parser's events. An alias shares the value of its anchor. */
final class YamlReader {
    /** Converting a longer number takes quadratic time. */
    private static final int MAX_NUMBER_LENGTH = 1_024;

    private static final Resolver RESOLVER = new NoTimestampResolver();
    private static final Set<Tag> COLLECTION_TAGS = Set.of(Tag.MAP, Tag.SEQ, Tag.SET, Tag.OMAP, Tag.PAIRS);

    private final Parser parser;
    private final ScalarConstructor scalars = new ScalarConstructor();
    private final Map<String, @Nullable Object> anchors = new HashMap<>();
    private final ExpansionMeter meter;
    private final Consumer<String> warn;
    private long values;

    /** The key of a map. Keys are comparable, so that colliding hash codes do not make a map slow. */
    record Key(String text, boolean isString) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return isString == other.isString ? text.compareTo(other.text) : Boolean.compare(isString, other.isString);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private YamlReader(String text, ExpansionMeter meter, Consumer<String> warn) {
        this.warn = warn;
        this.parser = YamlText.parser(text);
        this.meter = meter;
    }

    /** Passes each part of a document that is not empty to a visitor. */
    static void read(String text, ExpansionMeter meter, Consumer<String> warn, Consumer<Object> visitor) {
        YamlValidator.checkLimits(text); // Bounds the recursion here, and rejects undefined and cyclic aliases.
        YamlReader reader = new YamlReader(text, meter, warn);
        while (!reader.parser.checkEvent(Event.ID.StreamEnd)) {
            Object part = reader.parser.getEvent().is(Event.ID.DocumentStart) ? reader.readValue() : null;
            if (part != null) {
                visitor.accept(part);
            }
        }
    }

    private @Nullable Object readValue() {
        NodeEvent event = (NodeEvent) parser.getEvent();
        if (event instanceof AliasEvent) {
            return anchors.get(event.getAnchor());
        }
        String anchor = event.getAnchor();
        Object placeholder = new Object();
        if (anchor != null) {
            anchors.put(anchor, placeholder);
        }
        Object value = event instanceof ScalarEvent scalar
                ? scalars.construct(scalar)
                : readCollection((CollectionStartEvent) event);
        if (anchor != null) {
            anchors.replace(anchor, placeholder, value); // An inner value may have taken the name.
        }
        return value;
    }

    private Object readCollection(CollectionStartEvent start) {
        boolean isMapping = start.is(Event.ID.MappingStart);
        Tag tag = isImplicit(start.getTag()) ? Tag.MAP : new Tag(start.getTag());
        if (!COLLECTION_TAGS.contains(tag)) {
            throw new IllegalArgumentException("unsupported tag " + tag);
        }
        Map<Object, @Nullable Object> map = new LinkedHashMap<>(4);
        List<@Nullable Object> list = new ArrayList<>();
        Set<Key> written = new HashSet<>(); // without the keys that merging adds
        while (!parser.checkEvent(isMapping ? Event.ID.MappingEnd : Event.ID.SequenceEnd)) {
            meter.expect(++values);
            if (!isMapping) {
                list.add(readValue());
            } else if (parser.peekEvent() instanceof ScalarEvent key
                    && tagOf(key).equals(Tag.MERGE)) {
                parser.getEvent();
                Object merged = readValue();
                merge(merged instanceof List<?> several ? several : Collections.singletonList(merged), map);
            } else {
                Object key = readValue();
                Key name = new Key(String.valueOf(key), key instanceof String);
                if (!written.add(name)) {
                    warn.accept("duplicate key '" + name + "'; its last value is used");
                }
                map.put(name, readValue());
            }
        }
        parser.getEvent();
        if (tag.equals(Tag.OMAP)) {
            merge(list, map);
            return map;
        }
        if (tag.equals(Tag.SET)) {
            return map.keySet().stream().map(String::valueOf).toList();
        }
        return isMapping ? map : list;
    }

    /** Keys that are already present take precedence. */
    private static void merge(List<?> sources, Map<Object, @Nullable Object> into) {
        for (Object source : sources) {
            if (!(source instanceof Map<?, ?> entries)) {
                throw new IllegalArgumentException("expected a mapping or a list of mappings for merging");
            }
            entries.forEach((key, value) -> {
                if (!into.containsKey(key)) {
                    into.put(key, value);
                }
            });
        }
    }

    private static boolean isImplicit(@Nullable String tag) {
        return tag == null || tag.equals("!");
    }

    private static Tag tagOf(ScalarEvent scalar) {
        return isImplicit(scalar.getTag())
                ? RESOLVER.resolve(
                        NodeId.scalar, scalar.getValue(), scalar.getImplicit().canOmitTagInPlainScalar())
                : new Tag(scalar.getTag());
    }

    private static final class ScalarConstructor extends SafeConstructor {
        ScalarConstructor() {
            super(new LoaderOptions());
        }

        @Nullable Object construct(ScalarEvent scalar) {
            Tag tag = tagOf(scalar);
            boolean isText = tag.equals(Tag.STR) || tag.equals(Tag.BINARY);
            if (COLLECTION_TAGS.contains(tag) || (!isText && scalar.getValue().length() > MAX_NUMBER_LENGTH)) {
                throw new IllegalArgumentException("invalid value for the tag " + tag);
            }
            ScalarNode node = new ScalarNode(tag, scalar.getValue(), null, null, scalar.getScalarStyle());
            return getConstructor(node).construct(node);
        }
    }

    /** Keeps {@code 2026-01-31} as a string instead of converting it to a timestamp. */
    private static final class NoTimestampResolver extends Resolver {
        @Override
        public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
            if (tag != Tag.TIMESTAMP) {
                super.addImplicitResolver(tag, pattern, first, limit);
            }
        }
    }
}
