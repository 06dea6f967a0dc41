package io.fairlead.server.service.registry;

import static io.fairlead.server.service.registry.HealthCheck.millis;
import static io.fairlead.server.service.registry.HealthCheck.seconds;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KvError;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.RefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link InstanceJson} that converts between a list of checks and the fields that
 * feature level 1 has instead: {@code check} for all probes,
 * {@code healthy} for their common result, {@code silence} for one TTL check, and extras for what Consul's clients gave.
 */
final class LegacyChecks {
    /** The extras that are replaced by the list. */
    private static final List<String> EXTRAS = List.of("consul.checks", "consul.said", "consul.output");

    private static final String DEFINITIONS = EXTRAS.get(0);
    private static final String TTL_STATUS = EXTRAS.get(1);
    private static final String TTL_OUTPUT = EXTRAS.get(2);

    /** An element of {@link #DEFINITIONS}. */
    private record Definition(
            String id,
            String name,
            String notes,
            String kind,
            String target,
            long intervalSeconds,
            long timeoutSeconds,
            long ttlSeconds,
            long leaveSeconds,
            int failures,
            boolean isPassingAtFirst) {
        Definition {
            Stream.of(id, name, notes, kind, target).forEach(Objects::requireNonNull);
        }
    }

    private LegacyChecks() {}

    static boolean areIn(Map<String, String> extras) {
        return extras.containsKey(DEFINITIONS);
    }

    static Map<String, String> otherExtras(Map<String, String> extras) {
        Map<String, String> others = new HashMap<>(extras);
        EXTRAS.forEach(others::remove);
        return others;
    }

    /** The checks in the extras; empty if there are none, or if they are malformed. */
    static List<Check> ofExtras(
            Map<String, String> extras, @Nullable HeartbeatTimeout silence, Check probeResult, int port) {
        String text = extras.get(DEFINITIONS);
        try {
            List<Check> checks = text == null
                    ? List.of()
                    : Stream.of(Json.MAPPER.readValue(text, Definition[].class))
                            .map(one -> toCheck(one, extras, silence, probeResult, port))
                            .toList();
            Set<String> ids = new HashSet<>();
            return checks.size() > RegistryLimits.CHECKS.max()
                    ? List.of()
                    : checks.stream().filter(one -> ids.add(one.id())).toList();
        } catch (JsonProcessingException | RuntimeException malformed) {
            return List.of(); // A client of another protocol may have written it.
        }
    }

    private static Check toCheck(
            Definition stored,
            Map<String, String> extras,
            @Nullable HeartbeatTimeout silence,
            Check probeResult,
            int port) {
        CheckSpec spec = CheckSpec.builder(CheckKind.of(stored.kind))
                .target(CheckTarget.completed(CheckKind.of(stored.kind), stored.target, port))
                .intervalMillis(millis(stored.intervalSeconds))
                .timeoutMillis(millis(stored.timeoutSeconds))
                .ttlMillis(millis(stored.ttlSeconds))
                .failuresBeforeCritical(stored.failures > 1 ? stored.failures : 0)
                .deregisterAfterMillis(millis(stored.leaveSeconds))
                .buildUnchecked();
        Check check = Check.of(stored.id, stored.name, stored.notes, spec, CheckStatus.PASSING);
        if (spec.kind() != CheckKind.TTL) {
            return check.withResult(probeResult.status(), probeResult.output());
        }
        check = check.withTimer(Check.INSTANCE_TIMER)
                .withResult(
                        CheckStatus.of(extras.getOrDefault(TTL_STATUS, "passing")),
                        extras.getOrDefault(TTL_OUTPUT, ""));
        return silence != null && silence.isOver() ? check.asExpired() : check;
    }

    /** Whether the record's status is {@code DOWN} only because its TTL check was reported as critical. */
    static boolean isReportedCritical(Map<String, String> extras) {
        return CheckStatus.CRITICAL.text().equals(extras.get(TTL_STATUS));
    }

    /**
     * Rewrites the JSON of an instance for feature level 1.
     *
     * @throws RefusedException if members of that level would not run the checks as they are defined
     */
    static void rewrite(Instance instance, ObjectNode json) {
        json.remove("checks");
        if (instance.checks().stream().allMatch(check -> instance.check() != null && HealthCheck.isPart(check.id()))) {
            return;
        }
        ObjectNode extras = json.withObjectProperty("extras");
        List<Definition> definitions = new ArrayList<>();
        HealthCheck probes = null;
        for (Check check : instance.checks()) {
            Definition definition = toDefinition(check);
            definitions.add(definition);
            if (check.kind().isProbed()) {
                HealthCheck field = HealthCheck.of(check.definition()).orElseThrow();
                probes = probes == null ? field : probes.and(field);
                continue;
            }
            if (check.status() != CheckStatus.PASSING && !check.expired()) {
                extras.put(TTL_STATUS, check.status().text());
            }
            if (!check.reportedOutput().isEmpty()) {
                extras.put(TTL_OUTPUT, check.reportedOutput());
            }
            if (check.status() == CheckStatus.CRITICAL && !check.expired() && instance.status() == InstanceStatus.UP) {
                json.put("status", InstanceStatus.DOWN.name());
            }
        }
        extras.put(DEFINITIONS, InstanceJson.writeValue(definitions).toStringUtf8());
        if (probes != null) {
            json.set("check", InstanceJson.toTree(probes));
        }
    }

    private static Definition toDefinition(Check check) {
        CheckSpec spec = check.definition();
        boolean isKnown = spec.kind().isProbed()
                ? !spec.confidential()
                        && !spec.tls()
                        && (spec.method().isEmpty() || spec.method().equals("GET"))
                        && !CheckTarget.parse(spec.kind(), spec.target()).isHttps()
                : check.usesInstanceLease();
        if (!isKnown) {
            throw RefusedException.of(
                    KvError.NOT_CAPABLE,
                    "check '" + check.id() + "' needs feature level 2; upgrade all members. Until then an instance can"
                            + " have one TTL check, and probes without TLS, headers, a body or a method");
        }
        return new Definition(
                check.id(),
                check.name(),
                check.notes(),
                spec.kind().text(),
                spec.target(),
                seconds(spec.intervalMillis()),
                seconds(spec.timeoutMillis()),
                seconds(spec.ttlMillis()),
                seconds(spec.deregisterAfterMillis()),
                Math.max(1, spec.failuresBeforeCritical()),
                false);
    }
}
