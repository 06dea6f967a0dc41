package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Objects;

/**
 * The values of an instance that {@link Overrides} can replace, as the instance has reported them.
 *
 * @param status see {@link Instance#status}
 * @param weight see {@link Instance#weight}
 * @param zone see {@link Instance#zone}
 * @param metadata see {@link Instance#metadata}
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ReportedValues(InstanceStatus status, double weight, String zone, Map<String, String> metadata) {
    /** Fills in what JSON omits. */
    public ReportedValues {
        Instance.checkWeight(weight);
        status = Objects.requireNonNullElse(status, InstanceStatus.UP);
        zone = Objects.requireNonNullElse(zone, "");
        metadata = PackedMap.of(Objects.requireNonNullElse(metadata, Map.of()));
    }
}
