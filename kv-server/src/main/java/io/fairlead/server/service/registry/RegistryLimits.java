package io.fairlead.server.service.registry;

import com.sun.management.UnixOperatingSystemMXBean;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;
import java.lang.management.ManagementFactory;

/** The limits of the service registry. */
public final class RegistryLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Service registry");

    static final Limit NAME = GROUP.number(
            "registry_name_characters",
            "Length of a namespace, group, service name or instance ID",
            1024,
            "characters");
    static final Limit WEIGHT = GROUP.number("registry_weight", "Weight of an instance", 1_000_000, "");
    static final Limit CHECK_SECONDS = GROUP.number(
            "registry_check_seconds", "Interval or timeout of a health check", 3600, "s", "Longer ones are shortened.");
    static final Limit FURTHER_CHECKS = GROUP.number(
            "registry_further_checks", "Number of entries in the field `check.further`; use `checks` for more", 7, "");

    static final Limit LOST_SERVICES = GROUP.number(
            "registry_lost_services",
            "Number of services without instances that stay listed and monitored",
            1_000,
            "",
            "The oldest is no longer listed.");
    static final Limit LOST_SERVICE_HOURS = GROUP.number(
            "registry_lost_service_hours",
            "Time for which a service without instances stays listed and monitored",
            24,
            "hours",
            "It is no longer listed.");

    /** The services that have metrics of their own. */
    public static final Limit MONITORED_SERVICES = GROUP.number(
            "registry_monitored_services",
            "Number of services that have metrics of their own",
            1_000,
            "",
            "The healthiest are left out.");

    /** The checks in one record. */
    public static final Limit CHECKS =
            GROUP.number("registry_checks", "Number of health checks of an instance or a node", 64, "");

    static final Limit CHECK_OUTPUT = GROUP.number(
            "registry_check_output_length", "Length of a check's output", 4096, "characters", "The rest is cut off.");
    static final Limit CHECK_OUTPUTS = GROUP.bytes(
            "registry_check_outputs_bytes",
            "Size of the outputs of all checks of an instance, as JSON",
            32 << 10,
            "Each output is cut to an equal part.");
    static final Limit CHECK_REQUEST = GROUP.number(
            "registry_check_request_length", "Length of a check's target, headers and body", 65_536, "characters");

    /** The smallest value of {@link #PROBES}. */
    public static final int MIN_PROBES = 256;

    /** The probes that a member runs at the same time. */
    public static final Limit PROBES = GROUP.variable(
            "registry_concurrent_probes",
            "Number of concurrent health probes of a member",
            "1/16 of the file descriptor limit, or one per 256 KiB of heap, whichever is less; from 256 to 8,192. One service gets at most half",
            "Further probes wait.");

    /** What a health probe reads from an instance. */
    public static final Limit PROBE_RESPONSE = GROUP.bytes(
            "registry_probe_response_bytes",
            "Size of the response to a health probe",
            4 << 10,
            "A gRPC probe fails. An HTTP probe reads no further.");

    /** The {@code count} of a request to resolve a service. */
    public static final Limit RESOLVED_INSTANCES =
            GROUP.number("registry_resolved_instances", "Number of instances in one `/resolve` response", 1_000, "");

    /** The {@code limit} of a request for past events. */
    public static final Limit HISTORY_EVENTS =
            GROUP.number("registry_history_events", "Number of events in one page of the event history", 1_000, "");

    static final Limit HISTORY_BYTES = GROUP.bytes(
            "registry_history_bytes",
            "Memory for one page of the event history",
            8 << 20,
            "Older events are left out.");

    static final Limit LOADS = GROUP.variable(
            "registry_load_bytes",
            "Memory for the connection counts of instances",
            "1/8 of the memory for instances and znodes",
            "Further instances count as having no connections.");
    static final Limit ROUND_ROBIN = GROUP.bytes(
            "registry_round_robin_bytes",
            "Memory for the state of round-robin policies",
            8 << 20,
            "The rotations restart.");

    private RegistryLimits() {}

    /** The value of {@link #PROBES} in this process. It loads the management classes, which takes some time. */
    public static int probeCapacity() {
        return probeCapacity(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : Integer.MAX_VALUE);
    }

    /** The value of {@link #PROBES} for a limit of file descriptors. */
    public static int probeCapacity(long descriptors) {
        long affordable = Math.min(descriptors / 16, Runtime.getRuntime().maxMemory() / (256 << 10));
        return (int) Math.max(MIN_PROBES, Math.min(affordable, 8_192));
    }
}
