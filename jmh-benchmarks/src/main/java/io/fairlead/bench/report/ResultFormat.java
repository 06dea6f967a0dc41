package io.fairlead.bench.report;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats result files for reading in a diff: numbers have three decimals, and a list of values has one line. */
final class ResultFormat {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final DefaultIndenter INDENTER = new DefaultIndenter("  ", "\n");
    private static final Separators SEPARATORS = Separators.createDefaultInstance()
            .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
            .withObjectEmptySeparator("");

    private ResultFormat() {}

    /** Returns maps, lists and values as JSON. Numbers that are not finite become null, and other objects their text. */
    static String toJson(@Nullable Object value) throws IOException {
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(SEPARATORS)
                .withObjectIndenter(INDENTER)
                .withArrayIndenter(INDENTER);
        return new ObjectMapper().writer(printer).writeValueAsString(toNode(value)) + "\n";
    }

    private static JsonNode toNode(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            ObjectNode object = NODES.objectNode();
            map.forEach((name, field) -> object.set(String.valueOf(name), toNode(field)));
            return object;
        } else if (value instanceof List<?> list) {
            List<JsonNode> elements = list.stream().map(ResultFormat::toNode).toList();
            return list.stream().anyMatch(element -> element instanceof Map || element instanceof List)
                    ? NODES.arrayNode().addAll(elements)
                    : NODES.rawValueNode(new RawValue(
                            elements.stream().map(JsonNode::toString).collect(Collectors.joining(", ", "[", "]"))));
        } else if (value instanceof Double number) {
            return round(number);
        }
        return value == null || value instanceof Number || value instanceof Boolean
                ? NODES.pojoNode(value)
                : NODES.textNode(value.toString());
    }

    private static JsonNode round(double number) {
        double rounded = Math.rint(number * 1000) / 1000;
        if (!Double.isFinite(rounded)) {
            return NODES.nullNode();
        }
        return rounded == Math.rint(rounded) && Math.abs(rounded) < 1e15
                ? NODES.numberNode((long) rounded)
                : NODES.numberNode(rounded);
    }
}
