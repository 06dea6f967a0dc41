package io.fairlead.server.adapter.rest;

import static io.fairlead.server.adapter.rest.RegistryJson.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.UnreachedCallers.Callers;
import io.fairlead.server.service.registry.ChangeInfo;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.HeartbeatTimeout;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.Overrides;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ReportedValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of an instance in a response, as in openapi.yaml. A stored field is private until it is listed here. */
final class InstanceResponse {
    private InstanceResponse() {}

    /** An instance with the callers that taking it out of service does not reach. */
    static ObjectNode of(RegisteredInstance registered, List<Callers> unreached) {
        ObjectNode json = of(registered);
        unreached.forEach(callers -> json.withArrayProperty("unreachedCallers")
                .addObject()
                .put("kind", callers.kind())
                .put("message", callers.message()));
        return json;
    }

    static ObjectNode of(RegisteredInstance registered) {
        Instance instance = registered.instance();
        int securePort = InstanceMapping.securePort(instance);
        String zone = InstanceMapping.zone(instance);
        ObjectNode json = object().put("namespace", instance.namespace())
                .put("group", instance.group())
                .put("service", InstanceMapping.serviceName(instance))
                .put("id", instance.id())
                .put("host", InstanceMapping.host(instance, securePort != 0))
                .put("port", instance.port())
                .put("securePort", securePort)
                .put("status", instance.status().name());
        InstanceStatus override = instance.override();
        if (override != null) {
            json.put("override", override.name());
        }
        json.put("healthy", instance.healthy()).put("weight", InstanceMapping.weight(instance));
        if (!instance.zone().isEmpty()) {
            json.put("zone", zone);
        }
        putMetadata(json, instance.metadata());
        json.put("ttlSeconds", instance.ttlSeconds());
        HeartbeatTimeout silence = instance.silence();
        if (silence != null) {
            json.putObject("silence")
                    .put("afterSeconds", silence.afterSeconds())
                    .put("isOver", silence.isOver());
        }
        putShortForm(json, instance.check());
        instance.checks().forEach(check -> json.withArrayProperty("checks").add(of(check)));
        json.put("registeredMillis", instance.registeredMillis()).put("upMillis", instance.upMillis());
        ChangeInfo change = instance.change();
        json.putObject("change")
                .put("atMillis", change.atMillis())
                .put("why", change.why())
                .put("by", change.by());
        Overrides overrides = instance.overrides();
        if (overrides != null) {
            json.set("overrides", of(overrides));
            json.set("reported", of(instance.reported()));
        }
        NodeLink node = instance.node();
        if (node != null) {
            json.set("node", of(node));
        }
        if (instance.nodeDown()) {
            json.put("nodeDown", true);
        }
        if (instance.isSilent()) {
            json.put("silent", true);
        }
        if (instance.check() == null) {
            putShortForm(json, HealthCheck.summarizing(instance.checks()));
        }
        if (!zone.isEmpty()) {
            json.put("zone", zone); // It can also come from the metadata.
        }
        json.put("effectiveStatus", instance.effectiveStatus().name()).put("protocol", instance.protocol());
        ConsulAttributes.tags(registered)
                .forEach(tag -> json.withArrayProperty("consulTags").add(tag));
        return json.put("available", instance.isAvailable()).put("revision", registered.revision());
    }

    private static ObjectNode of(Overrides overrides) {
        ObjectNode json = withoutDefaults(object().put(
                        "status",
                        overrides.status() == null ? "" : overrides.status().name())
                .put("reason", overrides.reason())
                .put("keptOn", overrides.keptOn())
                .put("draining", overrides.draining())
                .put("drainReason", overrides.drainReason()));
        json.put("weight", overrides.weight()).put("zone", overrides.zone()).removeNulls();
        putMetadata(json, overrides.metadata());
        overrides
                .removedMetadata()
                .forEach(key -> json.withArrayProperty("removedMetadata").add(key));
        return json;
    }

    private static ObjectNode of(ReportedValues reported) {
        ObjectNode json = object().put("status", reported.status().name()).put("weight", reported.weight());
        if (!reported.zone().isEmpty()) {
            json.put("zone", reported.zone());
        }
        putMetadata(json, reported.metadata());
        return json;
    }

    private static ObjectNode of(NodeLink node) {
        return withoutDefaults(object().put("name", node.name())
                .put("address", node.address())
                .put("serviceId", node.serviceId())
                .put("byAgent", node.byAgent())
                .put("inheritsAddress", node.inheritsAddress()));
    }

    private static ObjectNode of(HealthCheck shortForm) {
        ObjectNode json = object().put("kind", shortForm.kind()).put("port", shortForm.port());
        if (!shortForm.path().isEmpty()) {
            json.put("path", shortForm.path());
        }
        json.put("intervalSeconds", shortForm.intervalSeconds())
                .put("timeoutSeconds", shortForm.timeoutSeconds())
                .put("failures", shortForm.failures())
                .put("leaveAfterSeconds", shortForm.leaveAfterSeconds());
        shortForm.further().forEach(further -> json.withArrayProperty("further").add(of(further)));
        return json;
    }

    private static ObjectNode of(Check check) {
        return withoutDefaults(object().put("id", check.id())
                .put("name", check.name())
                .put("notes", check.notes())
                .<ObjectNode>set("definition", of(check.definition()))
                .put("status", check.status().text())
                .put("output", check.output())
                .put("expired", check.expired() && !check.kind().isProbed()));
    }

    /** The registry stores headers and a body elsewhere. They are here only if an etcd client has written the record. */
    private static ObjectNode of(CheckSpec spec) {
        ObjectNode json = object().put("kind", spec.kind().text())
                .put("target", spec.target())
                .put("localHost", spec.localHost())
                .put("method", spec.method());
        spec.headers()
                .forEach((name, values) -> json.withObjectProperty("headers").set(name, ConfigJson.array(values)));
        return withoutDefaults(json.put("body", spec.body())
                .put("confidential", spec.confidential())
                .put("disableRedirects", spec.disableRedirects())
                .put("tls", spec.tls())
                .put("tlsSkipVerify", spec.tlsSkipVerify())
                .put("tlsServerName", spec.tlsServerName())
                .put("intervalMillis", spec.intervalMillis())
                .put("timeoutMillis", spec.timeoutMillis())
                .put("ttlMillis", spec.ttlMillis())
                .put("successesBeforePassing", spec.successesBeforePassing())
                .put("failuresBeforeWarning", spec.failuresBeforeWarning())
                .put("failuresBeforeCritical", spec.failuresBeforeCritical())
                .put("deregisterAfterMillis", spec.deregisterAfterMillis()));
    }

    private static void putShortForm(ObjectNode json, @Nullable HealthCheck shortForm) {
        if (shortForm != null) {
            json.set("check", of(shortForm));
        }
    }

    private static void putMetadata(ObjectNode json, Map<String, String> metadata) {
        if (!metadata.isEmpty()) {
            metadata.forEach(json.putObject("metadata")::put);
        }
    }

    /** Leaves out the fields that are an empty string, 0 or false. */
    private static ObjectNode withoutDefaults(ObjectNode json) {
        return json.removeIf(value -> value.isTextual() ? value.textValue().isEmpty() : !value.asBoolean(true));
    }
}
