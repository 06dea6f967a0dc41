package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckSpecBuilder;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What an operator has set for a Nacos cluster. Its health checker becomes the check of its persistent instances.
 *
 * @param type {@code TCP}, {@code HTTP} or {@code NONE}
 * @param headers for HTTP, as {@code name:value|name:value}
 * @param checkPort the port to probe, unless {@code usesInstancePort} is set
 */
record ClusterSettings(
        String type,
        String path,
        String headers,
        int expectedCode,
        int checkPort,
        boolean usesInstancePort,
        Map<String, String> metadata) {
    static final List<String> TYPES = List.of("TCP", "HTTP", "NONE");
    static final ClusterSettings DEFAULT = ofType("TCP");

    static final int INTERVAL_SECONDS = 5;
    static final int FAILURES = 3;
    private static final int TIMEOUT_SECONDS = 3;

    /** The id that the registry gives to the short form of a check. */
    private static final String CHECK_ID = "check";

    ClusterSettings {
        if (!TYPES.contains(type)) {
            throw new IllegalArgumentException(
                    "the healthChecker type '" + type + "' is not supported; use TCP, HTTP or NONE");
        }
        if (expectedCode < 200 || expectedCode > 299) {
            throw new IllegalArgumentException(
                    "an expectedResponseCode outside 200 to 299 is not supported: " + expectedCode);
        }
        if (checkPort > 65535 || (checkPort < 1 && !usesInstancePort && !type.equals("NONE"))) {
            throw new IllegalArgumentException("checkPort must be from 1 to 65535, not " + checkPort);
        }
        withHeaders(CheckSpec.builder(CheckKind.HTTP).target("http://localhost/" + path), headers);
    }

    static ClusterSettings ofType(String type) {
        return new ClusterSettings(type, "", "", 200, 80, true, Map.of());
    }

    static ClusterSettings of(JsonNode checker, int checkPort, boolean usesInstancePort, Map<String, String> metadata) {
        String type = checker.path("type").asText("").toUpperCase(Locale.ROOT);
        JsonNode http = type.equals("HTTP") ? checker : NacosHttpApi.object();
        return new ClusterSettings(
                type,
                NacosLimits.checkField(http.path("path").asText("")),
                NacosLimits.checkField(http.path("headers").asText("")),
                http.path("expectedResponseCode").asInt(200),
                checkPort,
                usesInstancePort,
                metadata);
    }

    /** The reverse of {@link #toJson}. */
    static ClusterSettings fromJson(JsonNode json) {
        return of(
                json.path("healthChecker"),
                json.path("healthyCheckPort").asInt(80),
                json.path("useInstancePortForCheck").asBoolean(true),
                NacosInstanceMapper.textFields(json.path("metadata")));
    }

    /** The fields of a cluster in version 3 of the API, which are also the stored form. */
    ObjectNode toJson() {
        ObjectNode json = NacosHttpApi.object()
                .put("healthyCheckPort", checkPort)
                .put("useInstancePortForCheck", usesInstancePort);
        ObjectNode checker = json.putObject("healthChecker").put("type", type);
        if (type.equals("HTTP")) {
            checker.put("path", path).put("headers", headers).put("expectedResponseCode", expectedCode);
        }
        metadata.forEach(json.putObject("metadata")::put);
        return json;
    }

    ClusterSettings withoutHeaders() {
        return new ClusterSettings(type, path, "", expectedCode, checkPort, usesInstancePort, metadata);
    }

    static boolean isProbed(Instance instance) {
        return instance.checks().stream().anyMatch(check -> check.kind().isProbed() && !check.wasNotProbed());
    }

    /** The instance without the check of its cluster. Checks that another protocol has registered stay. */
    static Instance withoutChecker(Instance instance) {
        return instance.extras().containsKey(NacosInstanceMapper.CLUSTER) ? instance.withoutCheck(CHECK_ID) : instance;
    }

    /**
     * The instance with this cluster's check. Probes decide its health from then on, so a reported {@code DOWN} becomes
     * the first status of the check.
     */
    Instance applyTo(Instance instance) {
        InstanceBuilder unchecked = instance.withoutCheck(CHECK_ID).toBuilder();
        if (type.equals("NONE")) {
            return unchecked.build();
        }
        InstanceStatus reported = instance.withoutOverrides().status();
        HealthCheck shortForm = new HealthCheck(
                type.toLowerCase(Locale.ROOT),
                usesInstancePort ? 0 : checkPort,
                path,
                INTERVAL_SECONDS,
                TIMEOUT_SECONDS,
                FAILURES,
                0);
        CheckSpec spec = instance.toBuilder()
                .checks(List.of())
                .check(shortForm)
                .build()
                .checks()
                .get(0)
                .definition();
        Check added = Check.of(
                CHECK_ID,
                "",
                "",
                headers.isEmpty() ? spec : withHeaders(spec.toBuilder(), headers),
                reported == InstanceStatus.DOWN ? CheckStatus.CRITICAL : CheckStatus.PASSING);
        Check old = instance.findCheck(CHECK_ID);
        // Members below feature level 2 run the short form, which has no headers.
        return unchecked.build().withCheck(old == null ? added : added.replacing(old)).toBuilder()
                .check(headers.isEmpty() ? shortForm : null)
                .status(reported == InstanceStatus.DOWN ? InstanceStatus.UP : reported)
                .build();
    }

    private static CheckSpec withHeaders(CheckSpecBuilder spec, String headers) {
        Map<String, List<String>> parsed = new HashMap<>();
        for (String header : headers.split("\\|", -1)) {
            String[] parts = header.split(":", 2);
            if (parts.length == 2) {
                parsed.put(parts[0].strip(), List.of(parts[1].strip()));
            } else if (!header.isBlank()) {
                throw new IllegalArgumentException("the headers of healthChecker must be name:value|name:value");
            }
        }
        return spec.headers(parsed).build();
    }
}
