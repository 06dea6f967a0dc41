package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegistryScope;
import org.jspecify.annotations.Nullable;

/**
 * One message of a replication batch from a Eureka server.
 *
 * @param key the key of the affected instance
 * @param instance the instance, for a registration
 * @param status the status to set, when an override is set or deleted
 * @param dirtyMillis when the instance last changed, by its own clock
 */
record ReplicationMessage(
        InstanceKey key,
        ReplicationAction action,
        @Nullable Instance instance,
        InstanceStatus status,
        long dirtyMillis) {
    /**
     * Parses a message.
     *
     * @throws WebException if it is invalid
     */
    static ReplicationMessage parse(RegistryScope scope, JsonNode json) {
        String app = json.path("appName").asText();
        InstanceKey key = validated(() -> scope.instance(app, json.path("id").asText()));
        ReplicationAction action = ReplicationAction.of(json.path("action").asText())
                .orElseThrow(() -> new WebException(400, "unknown replication action '" + json.path("action") + "'"));
        boolean hasStatus =
                action == ReplicationAction.STATUS_UPDATE || action == ReplicationAction.DELETE_STATUS_OVERRIDE;
        return new ReplicationMessage(
                key,
                action,
                action == ReplicationAction.REGISTER
                        ? scope.place(InstanceInfoParser.parse(app, json.path("instanceInfo")))
                        : null,
                hasStatus ? status(json) : InstanceStatus.UNKNOWN,
                json.path("lastDirtyTimestamp").asLong(EurekaRegistrar.NO_TIMESTAMP));
    }

    private static InstanceStatus status(JsonNode json) {
        return validated(() -> InstanceStatus.of(json.path("status").asText(InstanceStatus.UNKNOWN.name())));
    }
}
