package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Overrides;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Sets overrides of an instance from a JSON merge patch. Null removes the zone or a metadata entry, and undoes the weight. */
final class InstancePatcher {
    /** The fields that a patch can change. */
    static final List<String> FIELDS = List.of("weight", "zone", "metadata");

    private InstancePatcher() {}

    /**
     * Returns the patched instance.
     *
     * @throws IllegalArgumentException if the patch is invalid
     */
    static Instance apply(Instance instance, ObjectNode patch) {
        Overrides overrides = instance.overridesOrNone();
        if (patch.has("weight")) {
            JsonNode weight = patch.get("weight");
            if (!weight.isNumber() && !weight.isNull()) {
                throw new IllegalArgumentException("weight must be a number, not " + RegistryJson.excerpt(weight));
            }
            overrides = overrides.withWeight(weight.isNull() ? null : weight.asDouble());
        }
        if (patch.has("zone")) {
            overrides = overrides.withZone(patch.get("zone").asText(""));
        }
        if (patch.has("metadata")) {
            overrides =
                    metadata(overrides, instance.withoutOverrides().metadata().keySet(), patch.get("metadata"));
        }
        return instance.toBuilder().overrides(overrides).build();
    }

    /** Returns the reason to record for a patch. */
    static String describe(ObjectNode patch) {
        StringJoiner reason = new StringJoiner(", ").setEmptyValue("changed");
        JsonNode weight = patch.path("weight");
        if (weight.isNumber()) {
            reason.add("weight set to " + Double.toString(weight.asDouble()).replaceFirst("\\.0$", ""));
        } else if (weight.isNull()) {
            reason.add("weight override removed");
        }
        Stream.of("zone", "metadata").filter(patch::has).forEach(field -> reason.add(field + " changed"));
        return reason.toString();
    }

    private static Overrides metadata(Overrides overrides, Set<String> reported, JsonNode patch) {
        if (patch.isNull()) {
            return overrides.withMetadata(Map.of()).mergeMetadata(Map.of(), reported);
        }
        if (!patch.isObject()) {
            throw new IllegalArgumentException("metadata must be an object, not " + RegistryJson.excerpt(patch));
        }
        Map<String, String> metadata = new TreeMap<>(overrides.metadata());
        Set<String> hidden = new TreeSet<>(overrides.removedMetadata());
        patch.properties().forEach(entry -> {
            JsonNode value = entry.getValue();
            if (!value.isValueNode()) {
                throw new IllegalArgumentException(
                        "'metadata." + RegistryJson.excerpt(entry.getKey()) + "' must be a string");
            }
            if (value.isNull()) {
                metadata.remove(entry.getKey());
                if (reported.contains(entry.getKey())) {
                    hidden.add(entry.getKey());
                }
            } else {
                hidden.remove(entry.getKey());
                metadata.put(entry.getKey(), value.asText());
            }
        });
        return overrides.withMetadata(metadata).mergeMetadata(Map.of(), hidden);
    }
}
