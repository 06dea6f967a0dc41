package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The writing half of {@link InstanceJson}. Earlier releases read the computed fields, so those are written too. */
record InstanceJsonWriter(JsonGenerator out) {
    /** Nearly every record has it, and converting a double from or to text is slow. */
    static final String DEFAULT_WEIGHT = "1.0";

    void write(Instance instance) throws IOException {
        out.writeStartObject();
        optional("namespace", instance.namespace());
        optional("group", instance.group());
        optional("service", instance.service());
        optional("id", instance.id());
        optional("host", instance.host());
        out.writeNumberField("port", instance.port());
        out.writeNumberField("securePort", instance.securePort());
        optional("status", instance.status());
        optional("override", instance.override());
        out.writeBooleanField("healthy", instance.healthy());
        out.writeFieldName("weight");
        out.writeNumber(instance.weight() == 1 ? DEFAULT_WEIGHT : Double.toString(instance.weight()));
        optional("zone", instance.zone());
        optional("metadata", instance.metadata());
        out.writeNumberField("ttlSeconds", instance.ttlSeconds());
        writeHealth(instance);
        optional("extras", InstanceJson.extrasWithApi(instance));
        out.writeNumberField("registeredMillis", instance.registeredMillis());
        out.writeNumberField("upMillis", instance.upMillis());
        out.writeObjectFieldStart("change");
        out.writeNumberField("atMillis", instance.change().atMillis());
        out.writeStringField("why", instance.change().why());
        out.writeStringField("by", instance.change().by());
        out.writeEndObject();
        Overrides overrides = instance.overrides();
        if (overrides != null) {
            out.writeFieldName("overrides");
            write(overrides);
            out.writeObjectFieldStart("reported");
            optional("status", instance.reported().status());
            out.writeNumberField("weight", instance.reported().weight());
            optional("zone", instance.reported().zone());
            optional("metadata", instance.reported().metadata());
            out.writeEndObject();
        }
        NodeLink node = instance.node();
        if (node != null) {
            out.writeObjectFieldStart("node");
            optional("name", node.name());
            optional("address", node.address());
            optional("serviceId", node.serviceId());
            optional("byAgent", node.byAgent());
            optional("inheritsAddress", node.inheritsAddress());
            out.writeEndObject();
        }
        optional("nodeDown", instance.nodeDown());
        if (instance.silentState() != SilentState.NONE) {
            out.writeStringField("silentState", instance.silentState().name());
        }
        out.writeEndObject();
    }

    void write(Overrides overrides) throws IOException {
        out.writeStartObject();
        optional("status", overrides.status());
        optional("reason", overrides.reason());
        optional("keptOn", overrides.keptOn());
        optional("draining", overrides.draining());
        optional("drainReason", overrides.drainReason());
        if (overrides.weight() != null) {
            out.writeNumberField("weight", overrides.weight());
        }
        if (overrides.zone() != null) {
            out.writeStringField("zone", overrides.zone());
        }
        optional("metadata", overrides.metadata());
        if (!overrides.removedMetadata().isEmpty()) {
            writeTexts("removedMetadata", overrides.removedMetadata());
        }
        if (!overrides.shortLived().isEmpty()) {
            writeTexts("shortLived", overrides.shortLived());
        }
        out.writeEndObject();
    }

    void write(HealthCheck shortForm) throws IOException {
        out.writeStartObject();
        optional("kind", shortForm.kind());
        out.writeNumberField("port", shortForm.port());
        optional("path", shortForm.path());
        out.writeNumberField("intervalSeconds", shortForm.intervalSeconds());
        out.writeNumberField("timeoutSeconds", shortForm.timeoutSeconds());
        out.writeNumberField("failures", shortForm.failures());
        out.writeNumberField("leaveAfterSeconds", shortForm.leaveAfterSeconds());
        if (!shortForm.further().isEmpty()) {
            out.writeArrayFieldStart("further");
            for (HealthCheck further : shortForm.further()) {
                write(further);
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    private void writeHealth(Instance instance) throws IOException {
        HeartbeatTimeout silence = instance.silence();
        if (silence != null) {
            out.writeObjectFieldStart("silence");
            out.writeNumberField("afterSeconds", silence.afterSeconds());
            out.writeBooleanField("isOver", silence.isOver());
            out.writeEndObject();
        }
        HealthCheck shortForm = instance.check();
        if (shortForm != null) {
            out.writeFieldName("check");
            write(shortForm);
        }
        if (!instance.checks().isEmpty()) {
            out.writeArrayFieldStart("checks");
            for (Check check : instance.checks()) {
                writeCheck(check);
            }
            out.writeEndArray();
        }
    }

    private void writeCheck(Check check) throws IOException {
        out.writeStartObject();
        optional("id", check.id());
        optional("name", check.name());
        optional("notes", check.notes());
        writeDefinition(check.definition());
        out.writeStringField("status", check.status().text());
        optional("output", check.output());
        optional("expired", check.expired());
        optional("timer", check.timer());
        out.writeEndObject();
    }

    private void writeDefinition(CheckSpec spec) throws IOException {
        out.writeObjectFieldStart("definition");
        out.writeStringField("kind", spec.kind().text());
        optional("target", spec.target());
        optional("localHost", spec.localHost());
        optional("method", spec.method());
        if (!spec.headers().isEmpty()) {
            out.writeObjectFieldStart("headers");
            for (Map.Entry<String, List<String>> header : spec.headers().entrySet()) {
                writeTexts(header.getKey(), header.getValue());
            }
            out.writeEndObject();
        }
        optional("body", spec.body());
        optional("confidential", spec.confidential());
        optional("disableRedirects", spec.disableRedirects());
        optional("tls", spec.tls());
        optional("tlsSkipVerify", spec.tlsSkipVerify());
        optional("tlsServerName", spec.tlsServerName());
        optional("intervalMillis", spec.intervalMillis());
        optional("timeoutMillis", spec.timeoutMillis());
        optional("ttlMillis", spec.ttlMillis());
        optional("successesBeforePassing", spec.successesBeforePassing());
        optional("failuresBeforeWarning", spec.failuresBeforeWarning());
        optional("failuresBeforeCritical", spec.failuresBeforeCritical());
        optional("deregisterAfterMillis", spec.deregisterAfterMillis());
        out.writeEndObject();
    }

    private void writeTexts(String name, Collection<String> texts) throws IOException {
        out.writeArrayFieldStart(name);
        for (String text : texts) {
            out.writeString(text);
        }
        out.writeEndArray();
    }

    private void optional(String name, String value) throws IOException {
        if (!value.isEmpty()) {
            out.writeStringField(name, value);
        }
    }

    private void optional(String name, long value) throws IOException {
        if (value != 0) {
            out.writeNumberField(name, value);
        }
    }

    private void optional(String name, boolean value) throws IOException {
        if (value) {
            out.writeBooleanField(name, true);
        }
    }

    private void optional(String name, @Nullable InstanceStatus value) throws IOException {
        if (value != null) {
            out.writeStringField(name, value.name());
        }
    }

    private void optional(String name, Map<String, String> entries) throws IOException {
        if (!entries.isEmpty()) {
            out.writeObjectFieldStart(name);
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
            out.writeEndObject();
        }
    }
}
