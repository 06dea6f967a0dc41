package io.fairlead.server.observability.metrics;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.fairlead.server.common.DurationCounts;
import io.fairlead.server.rpc.CallCounts;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.Rpcs;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** Exports gRPC call metrics under the names that etcd and other Go gRPC servers use. */
public final class CallMetrics {
    private static final List<String> METHOD_LABELS = List.of("grpc_type", "grpc_service", "grpc_method");

    private CallMetrics() {}

    /** Registers the metrics for all methods, including those that are added later. */
    public static void register(PrometheusRegistry registry, Rpcs rpcs) {
        Exports exports = new Exports(registry);
        byMethod(
                exports,
                rpcs,
                "grpc_server_started",
                "Number of gRPC calls started on this member, by type, service and method.",
                CallCounts::started);
        byMethod(
                exports,
                rpcs,
                "grpc_server_msg_received",
                "Number of gRPC messages received.",
                CallCounts::receivedMessages);
        byMethod(exports, rpcs, "grpc_server_msg_sent", "Number of gRPC messages sent.", CallCounts::sentMessages);
        exports.counters(
                "grpc_server_handled",
                "Number of gRPC calls completed on this member, successful or not, by type, service,"
                        + " method and status code.",
                List.of("grpc_type", "grpc_service", "grpc_method", "grpc_code"),
                series -> rpcs.all().forEach(rpc -> {
                    for (Code code : Code.values()) {
                        series.add(
                                rpc.counts().ended(code), typeOf(rpc), serviceOf(rpc), methodOf(rpc), goCodeName(code));
                    }
                }));
        exports.histograms(
                "grpc_server_handling_seconds",
                "Duration of gRPC calls, in seconds.",
                series -> rpcs.all()
                        .forEach(rpc -> series.accept(
                                Labels.of(METHOD_LABELS, List.of(typeOf(rpc), serviceOf(rpc), methodOf(rpc))),
                                List.of(
                                        rpc.counts().durations(true),
                                        rpc.counts().durations(false)))));
        exports.counter(
                "etcd_network_client_grpc_received_bytes",
                "Number of message bytes received from gRPC clients.",
                () -> sum(rpcs, CallCounts::receivedBytes));
        exports.counter(
                "etcd_network_client_grpc_sent_bytes",
                "Number of message bytes sent to gRPC clients.",
                () -> sum(rpcs, CallCounts::sentBytes));
        exports.counters(
                "etcd_server_client_requests",
                "Number of gRPC calls, by type (unary or stream) and the API version that the client reports.",
                List.of("type", "client_api_version"),
                series -> {
                    rpcs.clientVersions(true).forEach((version, calls) -> series.add(calls, "unary", version));
                    rpcs.clientVersions(false).forEach((version, calls) -> series.add(calls, "stream", version));
                });
        registerOperations(exports, rpcs);
    }

    /** etcd times these operations in its store. Here each is one call. */
    private static void registerOperations(Exports exports, Rpcs rpcs) {
        CallCounts ranges = countsOf(rpcs, "KV/Range");
        exports.histograms("etcd_server_range_duration_seconds", "Duration of Range calls, in seconds.", series -> {
            series.accept(Labels.of("success", "true"), List.of(ranges.durations(true)));
            series.accept(Labels.of("success", "false"), List.of(ranges.durations(false)));
        });
        Map.of(
                        "etcd_disk_backend_defrag_duration_seconds", "Defragment",
                        "etcd_disk_backend_snapshot_duration_seconds", "Snapshot",
                        "etcd_mvcc_hash_duration_seconds", "Hash",
                        "etcd_mvcc_hash_rev_duration_seconds", "HashKV")
                .forEach((name, method) -> {
                    DurationCounts durations =
                            countsOf(rpcs, "Maintenance/" + method).durations(true);
                    exports.histograms(
                            name,
                            "Duration of successful " + method + " calls, in seconds.",
                            series -> series.accept(Labels.EMPTY, List.of(durations)));
                });
        CallCounts defragment = countsOf(rpcs, "Maintenance/Defragment");
        exports.gauge("etcd_disk_defrag_inflight", "1 while a Defragment call is in progress, otherwise 0.", () -> {
            long ended = defragment.durations(true).count()
                    + defragment.durations(false).count();
            return defragment.started() > ended ? 1 : 0;
        });
    }

    private static CallCounts countsOf(Rpcs rpcs, String method) {
        return Objects.requireNonNull(rpcs.find("etcdserverpb." + method), method)
                .counts();
    }

    private static void byMethod(
            Exports exports, Rpcs rpcs, String name, String help, ToLongFunction<CallCounts> count) {
        exports.counters(
                name,
                help,
                METHOD_LABELS,
                series -> rpcs.all()
                        .forEach(rpc -> series.add(
                                count.applyAsLong(rpc.counts()), typeOf(rpc), serviceOf(rpc), methodOf(rpc))));
    }

    private static long sum(Rpcs rpcs, ToLongFunction<CallCounts> count) {
        return rpcs.all().stream().map(Rpc::counts).mapToLong(count).sum();
    }

    private static String serviceOf(Rpc rpc) {
        return rpc.name().substring(0, rpc.name().indexOf('/'));
    }

    private static String methodOf(Rpc rpc) {
        return rpc.name().substring(rpc.name().indexOf('/') + 1);
    }

    /** Returns the {@code grpc_type} label, taken from the .proto file that declares the request message. */
    private static String typeOf(Rpc rpc) {
        String service = serviceOf(rpc);
        for (ServiceDescriptor declared :
                rpc.request().getDescriptorForType().getFile().getServices()) {
            MethodDescriptor method = declared.findMethodByName(methodOf(rpc));
            if (declared.getFullName().equals(service) && method != null) {
                return method.isClientStreaming()
                        ? method.isServerStreaming() ? "bidi_stream" : "client_stream"
                        : method.isServerStreaming() ? "server_stream" : "unary";
            }
        }
        return rpc instanceof Rpc.StreamingRpc<?> ? "bidi_stream" : "unary";
    }

    /** Converts a code to its Go name, for example {@code DEADLINE_EXCEEDED} to {@code DeadlineExceeded}. */
    private static String goCodeName(Code code) {
        if (code == Code.OK) {
            return "OK";
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString().replace("Cancelled", "Canceled");
    }
}
