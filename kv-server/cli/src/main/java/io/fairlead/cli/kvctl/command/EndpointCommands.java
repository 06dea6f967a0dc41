package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.MembershipClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.common.ByteSizes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Implements the {@code kvctl endpoint} command. */
@Command(
        name = "endpoint",
        description = "Shows the health, status or data hash of members. Queries the members in --endpoints, or all"
                + " members with --cluster.")
public final class EndpointCommands {
    private final CommandContext session;

    @Option(
            names = "--cluster",
            scope = ScopeType.INHERIT,
            description = "Query all members of the cluster instead of those in --endpoints.")
    private boolean cluster;

    public EndpointCommands(CommandContext session) {
        this.session = session;
    }

    /** One endpoint's response, or the reason why its request failed. */
    private record EndpointResponse<T>(
            Endpoint endpoint, @Nullable T response, String failure) {}

    private <T> List<EndpointResponse<T>> queryEndpoints(Function<Endpoint, T> query) {
        return MembershipClient.queryInParallel(
                new MembershipClient(session.client()).resolveEndpoints(cluster), endpoint -> {
                    try {
                        return new EndpointResponse<>(endpoint, query.apply(endpoint), "");
                    } catch (CallException e) {
                        return new EndpointResponse<T>(endpoint, null, e.reason());
                    }
                });
    }

    /** Returns the successful responses, and reports the failed endpoints on standard error. */
    private <T> List<EndpointResponse<T>> warnAndDropFailedEndpoints(
            List<EndpointResponse<T>> all, String description) {
        for (EndpointResponse<T> result : all) {
            if (result.response == null) {
                session.terminal()
                        .warn("Failed to get the " + description + " of endpoint " + result.endpoint + " ("
                                + result.failure + ")");
            }
        }
        return all.stream().filter(result -> result.response != null).toList();
    }

    private static int exitCode(List<?> responses, List<?> all) {
        return responses.size() == all.size() ? 0 : CommandException.FAILED;
    }

    private static <T> List<Map<String, Object>> responsesToJson(List<EndpointResponse<T>> responses, String name) {
        return responses.stream()
                .map(result -> GoJson.newObject(
                        "Endpoint", result.endpoint.text(), name, Objects.requireNonNull(result.response)))
                .toList();
    }

    @Command(
            description = "Checks that each member can serve a linearizable read, and prints how long it took. An"
                    + " active alarm also makes a member unhealthy.",
            footer = {"  kvctl endpoint health", "  kvctl endpoint health --cluster"})
    int health() {
        List<Health> all = queryEndpoints(this::checkHealth).stream()
                .map(result -> result.response == null
                        ? new Health(result.endpoint.text(), false, "", result.failure)
                        : result.response)
                .toList();
        session.print(new HealthResult(all));
        if (all.stream().allMatch(Health::isHealthy)) {
            return 0;
        }
        throw new CommandException(CommandException.FAILED, "unhealthy cluster");
    }

    private record Health(String endpoint, boolean isHealthy, String took, String error) {
        Map<String, Object> toJson() {
            Map<String, Object> json = GoJson.newObject("endpoint", endpoint, "health", isHealthy, "took", took);
            if (!error.isEmpty()) {
                json.put("error", error);
            }
            return json;
        }
    }

    /**
     * Checks an endpoint with a linearizable read and an alarm query. A permission error counts as healthy, as in
     * etcdctl.
     */
    private Health checkHealth(Endpoint endpoint) {
        long start = System.nanoTime();
        String error = "";
        try {
            session.client()
                    .callMember(
                            endpoint,
                            "etcdserverpb.KV/Range",
                            RangeRequest.newBuilder()
                                    .setKey(LosslessUtf8.encode("health"))
                                    .build(),
                            RangeResponse.parser());
        } catch (CallException e) {
            error = e.reason().contains("permission denied") ? "" : e.reason();
        }
        String took = GoDurationConverter.format(Duration.ofNanos(System.nanoTime() - start));
        error = error.isEmpty() ? describeAlarms(endpoint) : error;
        return new Health(endpoint.text(), error.isEmpty(), took, error);
    }

    private String describeAlarms(Endpoint endpoint) {
        try {
            StringBuilder active = new StringBuilder();
            for (AlarmMember alarm : session.client()
                    .callMember(
                            endpoint,
                            "etcdserverpb.Maintenance/Alarm",
                            AlarmRequest.getDefaultInstance(),
                            AlarmResponse.parser())
                    .getAlarmsList()) {
                active.append(alarm.getAlarm()).append(' ');
            }
            return active.isEmpty() ? "" : "Active Alarm(s): " + active;
        } catch (CallException e) {
            return "Unable to fetch the alarm list";
        }
    }

    private record HealthResult(List<Health> all) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            for (Health health : all) {
                if (health.isHealthy) {
                    terminal.out()
                            .println(health.endpoint + " is " + terminal.colorize(Terminal.Color.GOOD, "healthy")
                                    + ": successfully committed proposal: took = " + health.took);
                } else {
                    terminal.warn(health.endpoint + " is unhealthy: failed to commit proposal: " + health.error);
                }
            }
        }

        @Override
        public Table toTable() {
            Table table = new Table("endpoint", "health", "took", "error");
            all.forEach(health ->
                    table.addRow(health.endpoint, String.valueOf(health.isHealthy), health.took, health.error));
            return table;
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (Health health : all) {
                fields.printQuoted("Endpoint", health.endpoint);
                fields.printValue("Health", health.isHealthy);
                fields.printValue("Took", health.took);
                fields.printValue("Error", health.error);
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return all.stream().map(Health::toJson).toList();
        }
    }

    @Command(
            description = "Shows each member's version, database size, role, and Raft term and index.",
            footer = {"  kvctl endpoint status --cluster", "  kvctl endpoint status --cluster -w table"})
    int status() {
        List<EndpointResponse<StatusResponse>> all =
                queryEndpoints(endpoint -> session.client().status(endpoint));
        List<EndpointResponse<StatusResponse>> responses = warnAndDropFailedEndpoints(all, "status");
        session.print(new StatusResult(responses));
        return exitCode(responses, all);
    }

    private record StatusResult(List<EndpointResponse<StatusResponse>> responses) implements CommandResult {
        /** Prints fewer columns on a terminal, where the full table would be too wide. */
        @Override
        public void printSimple(Terminal terminal) {
            if (terminal.isStdoutTty()) {
                compactTable().printAligned(terminal);
            } else {
                toTable().printSimple(terminal);
            }
        }

        private Table compactTable() {
            Table table = new Table("endpoint", "ID", "version", "size", "role", "term", "index", "applied", "errors");
            for (EndpointResponse<StatusResponse> result : responses) {
                StatusResponse status = Objects.requireNonNull(result.response);
                table.addRow(
                        result.endpoint.text(),
                        Long.toHexString(status.getHeader().getMemberId()),
                        status.getVersion(),
                        ByteSizes.format(status.getDbSize()),
                        isLeader(status) ? "leader" : status.getIsLearner() ? "learner" : "follower",
                        Long.toUnsignedString(status.getRaftTerm()),
                        Long.toUnsignedString(status.getRaftIndex()),
                        Long.toUnsignedString(status.getRaftAppliedIndex()),
                        String.join(", ", status.getErrorsList()));
            }
            return table;
        }

        private static boolean isLeader(StatusResponse status) {
            return status.getLeader() == status.getHeader().getMemberId();
        }

        @Override
        public Table toTable() {
            Table table = new Table(
                    "endpoint",
                    "ID",
                    "version",
                    "storage version",
                    "db size",
                    "in use",
                    "percentage not in use",
                    "quota",
                    "is leader",
                    "is learner",
                    "raft term",
                    "raft index",
                    "raft applied index",
                    "errors",
                    "downgrade target version",
                    "downgrade enabled");
            for (EndpointResponse<StatusResponse> result : responses) {
                StatusResponse status = Objects.requireNonNull(result.response);
                table.addRow(
                        result.endpoint.text(),
                        Long.toHexString(status.getHeader().getMemberId()),
                        status.getVersion(),
                        status.getStorageVersion(),
                        ByteSizes.format(status.getDbSize()),
                        ByteSizes.format(status.getDbSizeInUse()),
                        100 - status.getDbSizeInUse() * 100 / Math.max(1, status.getDbSize()) + "%",
                        ByteSizes.format(status.getDbSizeQuota()),
                        String.valueOf(isLeader(status)),
                        String.valueOf(status.getIsLearner()),
                        Long.toUnsignedString(status.getRaftTerm()),
                        Long.toUnsignedString(status.getRaftIndex()),
                        Long.toUnsignedString(status.getRaftAppliedIndex()),
                        String.join(", ", status.getErrorsList()),
                        status.getDowngradeInfo().getTargetVersion(),
                        String.valueOf(status.getDowngradeInfo().getEnabled()));
            }
            return table;
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (EndpointResponse<StatusResponse> result : responses) {
                StatusResponse status = Objects.requireNonNull(result.response);
                fields.printHeader(status);
                fields.printQuoted("Version", status.getVersion());
                fields.printQuoted("StorageVersion", status.getStorageVersion());
                fields.printValue("DBSize", status.getDbSize());
                fields.printValue("DBSizeInUse", status.getDbSizeInUse());
                fields.printValue("Leader", Long.toUnsignedString(status.getLeader()));
                fields.printValue("IsLearner", status.getIsLearner());
                fields.printValue("RaftIndex", Long.toUnsignedString(status.getRaftIndex()));
                fields.printValue("RaftTerm", Long.toUnsignedString(status.getRaftTerm()));
                fields.printValue("RaftAppliedIndex", Long.toUnsignedString(status.getRaftAppliedIndex()));
                fields.printValue("Errors", "[" + String.join(" ", status.getErrorsList()) + "]");
                fields.printQuoted("Endpoint", result.endpoint.text());
                fields.printQuoted(
                        "DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion());
                fields.printValue("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return EndpointCommands.responsesToJson(responses, "Status");
        }
    }

    @Command(
            description = "Prints each member's hash of all keys and their history. Different hashes at the same"
                    + " revision and compaction point indicate corruption.",
            footer = "  kvctl endpoint hashkv --cluster --rev 42")
    int hashkv(
            @Option(
                            names = "--rev",
                            paramLabel = "REV",
                            description = "Hash the history up to this revision. Default: the latest revision.")
                    long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        List<EndpointResponse<HashKVResponse>> all = queryEndpoints(endpoint -> session.client()
                .callMember(endpoint, "etcdserverpb.Maintenance/HashKV", request, HashKVResponse.parser()));
        List<EndpointResponse<HashKVResponse>> responses = warnAndDropFailedEndpoints(all, "hash");
        session.print(new HashResult(responses));
        return exitCode(responses, all);
    }

    private record HashResult(List<EndpointResponse<HashKVResponse>> responses) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            toTable().printSimple(terminal);
        }

        @Override
        public Table toTable() {
            Table table = new Table("endpoint", "hash", "hash_revision");
            for (EndpointResponse<HashKVResponse> result : responses) {
                HashKVResponse hash = Objects.requireNonNull(result.response);
                table.addRow(
                        result.endpoint.text(),
                        Integer.toUnsignedString(hash.getHash()),
                        String.valueOf(hash.getHashRevision()));
            }
            return table;
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (EndpointResponse<HashKVResponse> result : responses) {
                HashKVResponse hash = Objects.requireNonNull(result.response);
                fields.printHeader(hash);
                fields.printQuoted("Endpoint", result.endpoint.text());
                fields.printValue("Hash", Integer.toUnsignedString(hash.getHash()));
                fields.printValue("HashRevision", hash.getHashRevision());
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return EndpointCommands.responsesToJson(responses, "HashKV");
        }
    }
}
