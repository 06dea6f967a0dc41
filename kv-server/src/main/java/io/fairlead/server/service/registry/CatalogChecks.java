package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of instances and nodes as the catalog presents them. Consul's clients derive health from checks
 * alone, so everything else that makes an instance unavailable is shown as a check too.
 */
public final class CatalogChecks {
    /** The id of the check that says that a node's agent is alive. */
    public static final String SERF_HEALTH = "serfHealth";

    /** With the service id after it, the id of a check that has no other. */
    static final String DEFAULT_ID_PREFIX = "service:";

    private static final String NODE_MAINTENANCE = "_node_maintenance";
    private static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    private static final String OFFERED = "Offered because the service has too few live instances: ";
    private static final Comparator<Check> BY_ID = Comparator.comparing(Check::id, String.CASE_INSENSITIVE_ORDER);

    /** There is no agent whose failure could be detected. */
    private static final Check ALIVE = Check.of(
                    SERF_HEALTH, "Serf Health Status", "", CheckSpec.NONE, CheckStatus.PASSING)
            .withResult(CheckStatus.PASSING, "Agent alive and reachable");

    private CatalogChecks() {}

    /** The checks of a node, by id. */
    public static List<Check> of(Node node) {
        List<Check> checks = new ArrayList<>(
                node.record() == null ? List.of() : of(node.record().instance()));
        if (node.hasAgent() && checks.stream().noneMatch(check -> check.id().equals(SERF_HEALTH))) {
            checks.add(ALIVE);
            checks.sort(BY_ID);
        }
        return checks;
    }

    /**
     * The checks of an instance as its callers see them, without those of its node, by id. The checks that are critical
     * because it is silent pass while it is offered.
     */
    public static List<Check> of(Instance instance) {
        return of(instance, instance.silentState() == SilentState.OFFERED);
    }

    /** Like {@link #of(Instance)}, with the real results. A lock must end with its holder's heartbeats. */
    public static List<Check> forSessions(Instance instance) {
        return of(instance, false);
    }

    private static List<Check> of(Instance instance, boolean isOffered) {
        List<Check> checks = new ArrayList<>();
        for (Check check : instance.checks()) {
            Check shown = presented(instance, check);
            checks.add(
                    isOffered && instance.isDueToSilence(check)
                            ? shown.withResult(CheckStatus.PASSING, OFFERED + shown.output())
                            : shown);
        }
        InstanceStatus status = instance.status();
        boolean isReportedDown = status != InstanceStatus.UP
                && status != InstanceStatus.DRAINING
                && (status != InstanceStatus.OUT_OF_SERVICE || instance.override() == null);
        boolean hasZeroWeight = InstanceMapping.hasZeroWeight(instance, RegistrationApi.CONSUL);
        if (isReportedDown
                || hasZeroWeight
                || ((isOffered
                                ? !instance.healthy() && instance.checks().isEmpty()
                                : instance.checkStatus() == CheckStatus.CRITICAL)
                        && checks.stream().noneMatch(check -> check.status() == CheckStatus.CRITICAL))) {
            String id = defaultId(instance) + (stored(instance, defaultId(instance)) == null ? "" : ":status");
            checks.add(Check.of(id, "Service status", "", CheckSpec.NONE, CheckStatus.CRITICAL)
                    .withResult(
                            CheckStatus.CRITICAL,
                            hasZeroWeight
                                    ? "the weight is 0"
                                    : instance.change().why()));
        }
        if (status == InstanceStatus.DRAINING
                || (instance.override() != null && instance.override() != InstanceStatus.UP)) {
            String drainReason = instance.overridesOrNone().drainReason();
            String reason = instance.override() == null
                    ? (drainReason.isEmpty() ? "draining" : drainReason)
                    : instance.overridesOrNone().reason();
            checks.add(Check.of(
                    maintenanceId(instance),
                    isNode(instance) ? "Node Maintenance Mode" : "Service Maintenance Mode",
                    instance.extras().getOrDefault(ConsulAttributes.MAINTENANCE, reason),
                    CheckSpec.NONE,
                    CheckStatus.CRITICAL));
        }
        checks.sort(BY_ID);
        return checks;
    }

    /** The native field {@code check} has the same id in every instance, but ids must be unique on a node. */
    private static Check presented(Instance instance, Check check) {
        if (instance.check() == null || !HealthCheck.isPart(check.id())) {
            return check;
        }
        int colon = check.id().indexOf(':');
        String id = defaultId(instance) + (colon < 0 ? "" : check.id().substring(colon));
        return Check.of(id, "Service '" + instance.service() + "' check", "", check.definition(), check.status())
                .withResult(check.status(), check.output());
    }

    private static String defaultId(Instance instance) {
        return DEFAULT_ID_PREFIX + instance.serviceId();
    }

    private static boolean isNode(Instance instance) {
        return InstanceKey.isNode(instance.namespace(), instance.group());
    }

    /** The id of the check that an instance or a node's record has while it is in maintenance mode. */
    public static String maintenanceId(Instance instance) {
        return isNode(instance) ? NODE_MAINTENANCE : SERVICE_MAINTENANCE + instance.serviceId();
    }

    /** Whether a check stands for maintenance mode. */
    public static boolean isMaintenance(Check check) {
        return check.id().equals(NODE_MAINTENANCE) || check.id().startsWith(SERVICE_MAINTENANCE);
    }

    /** The check of a record that is presented with this id; null if it has none, or the check is not a stored one. */
    public static @Nullable Check stored(Instance instance, String id) {
        return instance.checks().stream()
                .filter(check -> presented(instance, check).id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Whether an instance answers to a check id because it has no node, regardless of its checks. */
    static boolean isImplicitId(Instance instance, String id) {
        return instance.node() == null && id.equals(defaultId(instance));
    }

    /** Whether an instance has neither a stored check nor the one for maintenance mode. */
    static boolean hasOnlyDefaultId(Instance instance) {
        return instance.checks().isEmpty()
                && instance.override() == null
                && instance.status() != InstanceStatus.DRAINING;
    }

    /** Whether {@link #of(Instance)} is empty, as it is for a healthy instance without checks. */
    static boolean hasNone(Instance instance) {
        return instance.checks().isEmpty() && of(instance).isEmpty();
    }

    /** The check ids that a record answers to. An instance without a node takes heartbeats even if it has no check. */
    public static List<String> ids(Instance instance) {
        Stream<String> ids = of(instance).stream().map(Check::id);
        return (instance.node() == null && !isNode(instance) ? Stream.concat(ids, Stream.of(defaultId(instance))) : ids)
                .toList();
    }
}
