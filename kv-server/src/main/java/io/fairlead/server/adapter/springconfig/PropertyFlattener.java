package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts between nested maps and flat property names such as {@code servers[0].host}. */
final class PropertyFlattener {
    private final Map<String, Object> flat = new LinkedHashMap<>();
    private final ExpansionMeter meter;

    private PropertyFlattener(ExpansionMeter meter) {
        this.meter = meter;
    }

    /** Returns the values by their flat names. Throws if the structure is too large, too deep or cyclic. */
    static Map<String, Object> flatten(Map<?, ?> nested, ExpansionMeter meter) {
        PropertyFlattener names = new PropertyFlattener(meter);
        names.add("", nested, 0);
        return names.flat;
    }

    private void add(String name, Object value, int depth) {
        ConfigLimits.NESTING.check(depth);
        meter.add((long) name.length() + (value instanceof String text ? text.length() : 0));
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            map.forEach((key, inner) -> add(childName(name, key), inner, depth + 1));
        } else if (value instanceof Collection<?> list && !list.isEmpty()) {
            int index = 0;
            for (Object element : list) {
                add(name + "[" + index++ + "]", element, depth + 1);
            }
        } else {
            flat.put(name, value == null || value instanceof Map || value instanceof Collection ? "" : value);
        }
    }

    /** Keys that YAML does not parse as strings, such as {@code 404} or {@code on}, are put in brackets. */
    private static String childName(String name, Object key) {
        if (!(key instanceof YamlReader.Key parsed) || parsed.isString()) {
            return name.isEmpty() ? key.toString() : name + "." + key;
        }
        return name + "[" + key + "]";
    }

    static Map<String, Object> unflatten(Map<String, Object> flat, ExpansionMeter meter) {
        Map<String, Object> root = new LinkedHashMap<>();
        flat.forEach((name, value) -> put(root, splitName(name), value, meter));
        root.replaceAll((name, value) -> restoreLists(value));
        return root;
    }

    /** Splits at dots outside brackets and before each bracket. The last part holds all beyond the depth limit. */
    private static List<String> splitName(String name) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        int bracket = -1; // index of the next bracket
        for (int i = 0; i < name.length() && parts.size() < ConfigLimits.NESTING.max(); i++) {
            while (bracket < i || (bracket < name.length() && "[]".indexOf(name.charAt(bracket)) < 0)) {
                bracket++;
            }
            boolean isInBrackets = bracket < name.length() && name.charAt(bracket) == ']';
            if (name.charAt(i) == '.' && !isInBrackets) {
                parts.add(name.substring(start, i));
                start = i + 1;
            } else if (name.charAt(i) == '[' && i > 0) {
                parts.add(name.substring(start, i));
                start = i;
            }
        }
        parts.add(name.substring(start));
        return parts;
    }

    /** If a prefix of the path already has a value, the rest stays one dotted name. */
    @SuppressWarnings("unchecked")
    private static void put(Map<String, Object> into, List<String> path, Object value, ExpansionMeter meter) {
        Object inner = path.size() == 1
                ? value
                : into.computeIfAbsent(path.get(0), name -> {
                    meter.add(name.length());
                    return new LinkedHashMap<>(2);
                });
        if (path.size() > 1 && inner instanceof Map) {
            put((Map<String, Object>) inner, path.subList(1, path.size()), value, meter);
        } else {
            into.put(String.join(".", path), value);
        }
    }

    private static Object restoreLists(Object value) {
        if (!(value instanceof Map<?, ?> map)) {
            return value;
        }
        List<Object> values = new ArrayList<>();
        Map<String, Object> named = new LinkedHashMap<>();
        boolean isList = true;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String name = String.valueOf(entry.getKey());
            isList &= name.equals("[" + values.size() + "]");
            Object inner = restoreLists(entry.getValue());
            values.add(inner);
            named.put(name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name, inner);
        }
        return isList ? values : named;
    }
}
