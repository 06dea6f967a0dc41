package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts flat property names to nested maps and lists, as Config Server does: every dot starts a map, a number in
 * brackets is the index in a list, and other brackets stay in the name. If a name has a value and also names below it,
 * as is common in {@code logging.level}, those keep their dots.
 */
final class PropertyNester {
    /** A larger number is more probably the key of a map, and would need a long list of nulls. */
    private static final Pattern STEP = Pattern.compile("\\.(?=[^.\\[])|\\[(0|[1-9]\\d{0,4})](?=$|[.\\[])");

    private final ExpansionMeter meter;
    private final Node root = new Node();

    private static final class Node {
        final Map<String, Node> named = new LinkedHashMap<>(2);
        final List<@Nullable Node> indexed = new ArrayList<>();

        @Nullable Object value;

        @Nullable Object toValue() {
            if (value != null) {
                return value;
            }
            if (indexed.isEmpty()) {
                return toMap();
            }
            List<@Nullable Object> list = new ArrayList<>();
            indexed.forEach(element -> list.add(element == null ? null : element.toValue()));
            return list;
        }

        Map<String, @Nullable Object> toMap() {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            named.forEach((name, inner) -> inner.addTo(map, name));
            return map;
        }

        /** A node has one form. What does not fit that form is added next to it, under longer names. */
        void addTo(Map<String, @Nullable Object> map, String name) {
            map.put(name, toValue());
            addOverflow(map, name);
        }

        void addOverflow(Map<String, @Nullable Object> map, String name) {
            for (int i = 0; i < indexed.size(); i++) {
                Node element = indexed.get(i);
                if (element != null && value != null) {
                    element.addTo(map, name + "[" + i + "]");
                } else if (element != null && element.canOverflow()) {
                    element.addOverflow(map, name + "[" + i + "]");
                }
            }
            if (value != null || !indexed.isEmpty()) {
                named.forEach((inner, node) -> node.addTo(map, name + "." + inner));
            }
        }

        boolean canOverflow() {
            return !indexed.isEmpty() || (value != null && !named.isEmpty());
        }
    }

    private PropertyNester(ExpansionMeter meter) {
        this.meter = meter;
    }

    static Map<String, @Nullable Object> nest(Map<String, Object> flat, ExpansionMeter meter) {
        PropertyNester nester = new PropertyNester(meter);
        flat.forEach(nester::add);
        return nester.root.toMap();
    }

    /** The last step holds all that is beyond the depth limit. */
    private void add(String name, Object value) {
        Node node = root;
        int start = 0; // of the text that is not a step yet
        boolean isAfterIndex = false;
        Matcher step = STEP.matcher(name);
        for (int depth = 1; depth < ConfigLimits.NESTING.max() && step.find(); depth++) {
            boolean isIndex = step.group(1) != null;
            if (step.start() == start && !isAfterIndex) {
                continue; // A name cannot be empty.
            }
            if (step.start() > start) {
                node = child(node, name.substring(start, step.start()));
            }
            node = isIndex ? element(node, Integer.parseInt(step.group(1))) : node;
            isAfterIndex = isIndex;
            start = step.end();
        }
        if (start < name.length() || !isAfterIndex) {
            node = child(node, name.substring(start));
        }
        node.value = value;
    }

    /** Only maps, lists and gaps are counted here; the values were counted when they were read. */
    private Node child(Node parent, String name) {
        if (parent.named.isEmpty()) {
            meter.add(name.length());
        }
        return parent.named.computeIfAbsent(name, absent -> new Node());
    }

    private Node element(Node parent, int index) {
        while (parent.indexed.size() <= index) {
            if (parent.indexed.isEmpty() || parent.indexed.size() < index) {
                meter.add(0);
            }
            parent.indexed.add(null);
        }
        Node element = parent.indexed.get(index);
        if (element == null) {
            element = new Node();
            parent.indexed.set(index, element);
        }
        return element;
    }
}
