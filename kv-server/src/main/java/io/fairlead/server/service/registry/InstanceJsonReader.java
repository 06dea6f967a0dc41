package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The reading half of {@link InstanceJson}. An object reads one value. */
final class InstanceJsonReader {
    private static final InstanceStatus[] STATUSES = InstanceStatus.values();
    private static final Map<String, SerializedString> USUAL_ORDER = JsonCursor.successorsIn(
            "namespace group service id host port securePort status healthy weight zone metadata ttlSeconds"
                    + " registeredMillis upMillis change atMillis why by node name address");

    private final JsonCursor in;
    private final InstanceBuilder builder = new InstanceBuilder();

    // The fields whose meaning depends on other fields, which may follow them.
    private final Overridable visible = new Overridable(1);
    private @Nullable Overridable reported;
    private Map<String, String> extras = Map.of();
    private List<Check> checks = List.of();
    private @Nullable HealthCheck shortForm;
    private @Nullable HeartbeatTimeout silence;
    private @Nullable NodeLink node;
    private boolean healthy = true;
    private int instancePort;
    private long registeredMillis;

    /** A record with overrides has these values twice: as clients see them, and in the field {@code reported}. */
    private static final class Overridable {
        InstanceStatus status = InstanceStatus.UP;
        double weight;
        String zone = "";
        Map<String, String> metadata = Map.of();

        Overridable(double defaultWeight) {
            weight = defaultWeight;
        }
    }

    InstanceJsonReader(JsonParser parser) {
        in = new JsonCursor(parser, USUAL_ORDER);
    }

    Instance readInstance() throws IOException {
        while (in.nextField()) {
            if (!in.isNull()) {
                readField();
            }
        }
        if (checks.isEmpty() && (shortForm != null || silence != null) && LegacyChecks.areIn(extras)) {
            convertLegacyChecks();
        }
        Overridable own = reported == null ? visible : reported;
        return builder.api(InstanceJson.apiOf(extras, node))
                .extras(InstanceJson.withoutApi(extras))
                .port(instancePort)
                .node(node)
                .status(own.status)
                .weight(own.weight)
                .zone(own.zone)
                .metadata(own.metadata)
                .checks(checks)
                .check(shortForm)
                .silence(silence)
                .healthy(healthy)
                .registeredMillis(registeredMillis)
                .build();
    }

    private void readField() throws IOException {
        switch (in.name()) {
            case "namespace" -> builder.namespace(in.text());
            case "group" -> builder.group(in.text());
            case "service" -> builder.service(in.text());
            case "id" -> builder.id(in.text());
            case "host" -> builder.host(in.text());
            case "port" -> instancePort = in.intValue();
            case "securePort" -> builder.securePort(in.intValue());
            case "override" -> builder.override(in.constant(STATUSES));
            case "healthy" -> healthy = in.booleanValue();
            case "ttlSeconds" -> builder.ttlSeconds(in.longValue());
            case "silence" -> silence = readTimeout();
            case "check" -> shortForm = readShortForm();
            case "checks" -> checks = in.list(this::readCheck);
            case "extras" -> extras = in.textMap();
            case "registeredMillis" -> registeredMillis = in.longValue();
            case "upMillis" -> builder.upMillis(in.longValue());
            case "change" -> builder.change(readChange());
            case "overrides" -> builder.overrides(readOverrides());
            case "reported" -> reported = readReported();
            case "node" -> node = readNode();
            case "nodeDown" -> builder.nodeDown(in.booleanValue());
            case "silentState" -> builder.silentState(in.constant(SilentState.values()));
            default -> readOverridable(visible);
        }
    }

    private void readOverridable(Overridable values) throws IOException {
        switch (in.name()) {
            case "status" -> values.status = in.constant(STATUSES);
            case "weight" -> values.weight = in.doubleValue();
            case "zone" -> values.zone = in.text();
            case "metadata" -> values.metadata = in.textMap();
            default -> in.skip();
        }
    }

    private Overridable readReported() throws IOException {
        Overridable values = new Overridable(0);
        in.beginObject();
        while (in.nextField()) {
            if (!in.isNull()) {
                readOverridable(values);
            }
        }
        return values;
    }

    private void convertLegacyChecks() {
        checks = LegacyChecks.ofExtras(
                extras, silence, HealthCheck.commonResult(healthy, registeredMillis != 0), instancePort);
        if (checks.isEmpty()) {
            return;
        }
        if (visible.status == InstanceStatus.DOWN && LegacyChecks.isReportedCritical(extras)) {
            visible.status = InstanceStatus.UP;
        }
        extras = LegacyChecks.otherExtras(extras);
        shortForm = null;
    }

    private HeartbeatTimeout readTimeout() throws IOException {
        long afterSeconds = 0;
        boolean isOver = false;
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "afterSeconds" -> afterSeconds = in.longValue();
                case "isOver" -> isOver = in.booleanValue();
                default -> throw in.unknownField();
            }
        }
        return new HeartbeatTimeout(afterSeconds, isOver);
    }

    private ChangeInfo readChange() throws IOException {
        long atMillis = 0;
        String why = "";
        String by = "";
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "atMillis" -> atMillis = in.longValue();
                case "why" -> why = in.text();
                case "by" -> by = in.text();
                default -> throw in.unknownField();
            }
        }
        return new ChangeInfo(atMillis, why, by);
    }

    private NodeLink readNode() throws IOException {
        String name = "";
        String address = "";
        String serviceId = "";
        boolean byAgent = false;
        boolean inheritsAddress = false;
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "name" -> name = in.text();
                case "address" -> address = in.text();
                case "serviceId" -> serviceId = in.text();
                case "byAgent" -> byAgent = in.booleanValue();
                case "inheritsAddress" -> inheritsAddress = in.booleanValue();
                default -> in.skip();
            }
        }
        return new NodeLink(name, address, serviceId, byAgent, inheritsAddress);
    }

    Overrides readOverrides() throws IOException {
        InstanceStatus status = null;
        String reason = "";
        String keptOn = "";
        boolean draining = false;
        String drainReason = "";
        Double weight = null;
        String zone = null;
        Map<String, String> metadata = Map.of();
        Set<String> removedMetadata = Set.of();
        Set<String> shortLived = Set.of();
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "status" -> status = in.isNull() ? null : in.constant(STATUSES);
                case "reason" -> reason = in.text();
                case "keptOn" -> keptOn = in.text();
                case "draining" -> draining = in.booleanValue();
                case "drainReason" -> drainReason = in.text();
                case "weight" -> weight = in.doubleOrNull();
                case "zone" -> zone = in.isNull() ? null : in.text();
                case "metadata" -> metadata = in.textMap();
                case "removedMetadata" -> removedMetadata = new HashSet<>(in.list(in::text));
                case "shortLived" -> shortLived = new HashSet<>(in.list(in::text));
                default -> in.skip();
            }
        }
        return new Overrides(
                status, reason, keptOn, draining, drainReason, weight, zone, metadata, removedMetadata, shortLived);
    }

    private HealthCheck readShortForm() throws IOException {
        String kind = "";
        int port = 0;
        String path = "";
        int intervalSeconds = 0;
        int timeoutSeconds = 0;
        int failures = 0;
        long leaveAfterSeconds = 0;
        List<HealthCheck> further = List.of();
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "kind" -> kind = in.text();
                case "port" -> port = in.intValue();
                case "path" -> path = in.text();
                case "intervalSeconds" -> intervalSeconds = in.intValue();
                case "timeoutSeconds" -> timeoutSeconds = in.intValue();
                case "failures" -> failures = in.intValue();
                case "leaveAfterSeconds" -> leaveAfterSeconds = in.longValue();
                case "further" -> further = in.list(this::readShortForm);
                default -> throw in.unknownField();
            }
        }
        return new HealthCheck(kind, port, path, intervalSeconds, timeoutSeconds, failures, leaveAfterSeconds, further);
    }

    private Check readCheck() throws IOException {
        String id = "";
        String name = "";
        String notes = "";
        CheckSpec definition = CheckSpec.NONE;
        CheckStatus status = CheckStatus.CRITICAL;
        String output = "";
        boolean expired = false;
        long timer = 0;
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "id" -> id = in.text();
                case "name" -> name = in.text();
                case "notes" -> notes = in.text();
                case "definition" -> definition = in.isNull() ? definition : readDefinition();
                case "status" -> status = in.isNull() ? status : CheckStatus.of(in.text());
                case "output" -> output = in.text();
                case "expired" -> expired = in.booleanValue();
                case "timer" -> timer = in.longValue();
                default -> throw in.unknownField();
            }
        }
        return new Check(id, name, notes, definition, status, output, expired, timer);
    }

    private CheckSpec readDefinition() throws IOException {
        CheckKind kind = null;
        CheckSpecBuilder spec = CheckSpec.builder(CheckKind.NONE);
        in.beginObject();
        while (in.nextField()) {
            switch (in.name()) {
                case "kind" -> kind = CheckKind.of(in.text());
                case "target" -> spec.target(in.text());
                case "localHost" -> spec.localHost(in.text());
                case "method" -> spec.method(in.text());
                case "headers" -> spec.headers(in.isNull() ? Map.of() : readHeaders());
                case "body" -> spec.body(in.text());
                case "confidential" -> spec.confidential(in.booleanValue());
                case "disableRedirects" -> spec.disableRedirects(in.booleanValue());
                case "tls" -> spec.tls(in.booleanValue());
                case "tlsSkipVerify" -> spec.tlsSkipVerify(in.booleanValue());
                case "tlsServerName" -> spec.tlsServerName(in.text());
                case "intervalMillis" -> spec.intervalMillis(in.longValue());
                case "timeoutMillis" -> spec.timeoutMillis(in.longValue());
                case "ttlMillis" -> spec.ttlMillis(in.longValue());
                case "successesBeforePassing" -> spec.successesBeforePassing(in.intValue());
                case "failuresBeforeWarning" -> spec.failuresBeforeWarning(in.intValue());
                case "failuresBeforeCritical" -> spec.failuresBeforeCritical(in.intValue());
                case "deregisterAfterMillis" -> spec.deregisterAfterMillis(in.longValue());
                default -> throw in.unknownField();
            }
        }
        if (kind == null) {
            throw new IllegalArgumentException("the definition of a check needs a 'kind'");
        }
        return spec.kind(kind).buildUnchecked();
    }

    private Map<String, List<String>> readHeaders() throws IOException {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        in.beginObject();
        while (in.nextField()) {
            headers.put(in.name(), in.list(in::text));
        }
        return headers;
    }
}
