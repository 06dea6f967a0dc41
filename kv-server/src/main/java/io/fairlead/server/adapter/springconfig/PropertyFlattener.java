package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts nested maps to flat property names such as {@code servers[0].host}. */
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
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> add(childName(name, key), inner, depth + 1));
        } else if (value instanceof Collection<?> list && !list.isEmpty()) {
            int index = 0;
            for (Object element : list) {
                add(name + "[" + index++ + "]", element, depth + 1);
            }
        } else {
            flat.put(name, value == null || value instanceof Collection ? "" : value);
        }
    }

    /** Keys that YAML does not parse as strings, such as {@code 404} or {@code on}, are put in brackets. */
    private static String childName(String name, Object key) {
        if (!(key instanceof YamlReader.Key parsed) || parsed.isString()) {
            return name.isEmpty() || key.toString().startsWith("[") ? name + key : name + "." + key;
        }
        return name + "[" + key + "]";
    }
}
