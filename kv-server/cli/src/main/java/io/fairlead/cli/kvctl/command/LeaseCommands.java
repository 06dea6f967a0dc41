package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.LeaseRenewer;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.LeaseLeasesRequest;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl lease} command. */
@Command(name = "lease", description = "Manages leases (timers that delete their attached keys when they expire).")
public final class LeaseCommands {
    private final CommandContext session;

    public LeaseCommands(CommandContext session) {
        this.session = session;
    }

    @Command(
            description = "Creates a lease and prints its ID.",
            footer = {"  kvctl lease grant 60", "  kvctl put --lease 694d77aa9e38260f /services/web/1 10.0.0.1"})
    void grant(
            @Parameters(
                            paramLabel = "SECONDS",
                            description =
                                    "Time to live (TTL): the lease expires unless it is renewed within this time.")
                    long ttl) {
        LeaseGrantResponse granted = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(ttl).build(),
                        LeaseGrantResponse.parser());
        session.print(new CommandResult() {
            @Override
            public void printSimple(Terminal terminal) {
                terminal.println(format("lease %016x granted with TTL(%ds)", granted.getID(), granted.getTTL()));
            }

            @Override
            public void printFields(FieldPrinter fields) {
                fields.printHeader(granted);
                fields.printId("ID", granted.getID(), "%016x");
                fields.printValue("TTL", granted.getTTL());
            }

            @Override
            public Object toJson() {
                Map<String, Object> lease = GoJson.fieldsOf(granted.getHeader());
                lease.put("ID", granted.getID());
                lease.put("TTL", granted.getTTL());
                lease.put("Error", granted.getError());
                return lease;
            }

            @Override
            public LeaseGrantResponse toProtobuf() {
                return granted;
            }
        });
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    @Command(
            description = "Revokes a lease and deletes the keys that are attached to it.",
            footer = "  kvctl lease revoke 694d77aa9e38260f")
    void revoke(
            @Parameters(
                            paramLabel = "ID",
                            converter = LeaseIdConverter.class,
                            description = "The lease ID, in hexadecimal.")
                    long id) {
        LeaseRevokeResponse revoked = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Lease/LeaseRevoke",
                        LeaseRevokeRequest.newBuilder().setID(id).build(),
                        LeaseRevokeResponse.parser());
        session.print(CommandResult.ofLine(revoked, format("lease %016x revoked", id)));
    }

    @Command(
            description = "Shows the granted and remaining time to live (TTL) of a lease.",
            footer = "  kvctl lease timetolive 694d77aa9e38260f --keys")
    void timetolive(
            @Parameters(
                            paramLabel = "ID",
                            converter = LeaseIdConverter.class,
                            description = "The lease ID, in hexadecimal.")
                    long id,
            @Option(names = "--keys", description = "Also list the keys that are attached to the lease.")
                    boolean keys) {
        LeaseTimeToLiveResponse lease = session.client()
                .callIdempotent(
                        "etcdserverpb.Lease/LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(id)
                                .setKeys(keys)
                                .build(),
                        LeaseTimeToLiveResponse.parser());
        session.print(new CommandResult() {
            @Override
            public void printSimple(Terminal terminal) {
                if (lease.getGrantedTTL() == 0 && lease.getTTL() == -1) {
                    terminal.println(format("lease %016x already expired", id));
                    return;
                }
                String attached =
                        lease.getKeysList().stream().map(LosslessUtf8::decode).collect(Collectors.joining(" "));
                terminal.println(format(
                                "lease %016x granted with TTL(%ds), remaining(%ds)",
                                id, lease.getGrantedTTL(), lease.getTTL())
                        + (keys ? ", attached keys([" + attached + "])" : ""));
            }

            @Override
            public void printFields(FieldPrinter fields) {
                fields.printHeader(lease);
                fields.printId("ID", id, "%016x");
                fields.printValue("TTL", lease.getTTL());
                fields.printValue("GrantedTTL", lease.getGrantedTTL());
                lease.getKeysList().forEach(key -> fields.printQuoted("Key", key));
            }

            @Override
            public Object toJson() {
                Map<String, Object> json = GoJson.fieldsOf(lease.getHeader());
                json.put("id", id);
                json.put("ttl", lease.getTTL());
                json.put("granted-ttl", lease.getGrantedTTL());
                json.put("keys", GoJson.nullIfEmpty(lease.getKeysList()));
                return json;
            }

            @Override
            public LeaseTimeToLiveResponse toProtobuf() {
                return lease;
            }
        });
    }

    @Command(description = "Lists the IDs of all leases.", footer = "  kvctl lease list")
    void list() {
        LeaseLeasesResponse found = session.client()
                .callIdempotent(
                        "etcdserverpb.Lease/LeaseLeases",
                        LeaseLeasesRequest.getDefaultInstance(),
                        LeaseLeasesResponse.parser());
        session.print(new CommandResult() {
            @Override
            public void printSimple(Terminal terminal) {
                terminal.println("found " + found.getLeasesCount() + " leases");
                for (LeaseStatus lease : found.getLeasesList()) {
                    terminal.println(format("%016x", lease.getID()));
                }
            }

            @Override
            public void printFields(FieldPrinter fields) {
                fields.printHeader(found);
                found.getLeasesList().forEach(lease -> fields.printId("ID", lease.getID(), "%016x"));
            }

            @Override
            public Object toJson() {
                Map<String, Object> json = GoJson.fieldsOf(found.getHeader());
                json.put(
                        "leases",
                        found.getLeasesList().stream()
                                .map(lease -> Map.of("id", lease.getID()))
                                .toList());
                return json;
            }

            @Override
            public LeaseLeasesResponse toProtobuf() {
                return found;
            }
        });
    }

    @Command(
            name = "keep-alive",
            description = "Renews a lease periodically until the command is interrupted.",
            footer = {"  kvctl lease keep-alive 694d77aa9e38260f", "  kvctl lease keep-alive --once 694d77aa9e38260f"})
    void keepAlive(
            @Parameters(
                            paramLabel = "ID",
                            converter = LeaseIdConverter.class,
                            description = "The lease ID, in hexadecimal.")
                    long id,
            @Option(names = "--once", description = "Renew the lease once and exit.") boolean once) {
        LeaseRenewer renewal = new LeaseRenewer(session.client(), id);
        LeaseKeepAliveResponse renewed = renewal.renew();
        if (once && renewed.getTTL() <= 0) {
            throw new CommandException(CommandException.NO_CONNECTION, "etcdserver: requested lease not found");
        }
        while (renewed.getTTL() > 0) {
            session.print(new KeepAliveResult(renewed));
            if (once) {
                return;
            }
            Sleeps.sleepMillis(LeaseRenewer.intervalMillis(renewed.getTTL()));
            renewed = renewal.renewWhenAvailable(failure ->
                    session.terminal().err().println("cannot renew the lease, retrying: " + failure.reason()));
        }
        if (session.options().outputFormat.equals("simple")) {
            session.terminal().println(format("lease %016x expired or revoked.", id));
        }
    }

    /** The output of one lease renewal. */
    private record KeepAliveResult(LeaseKeepAliveResponse response) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            terminal.println(format("lease %016x keepalived with TTL(%d)", response.getID(), response.getTTL()));
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            fields.printId("ID", response.getID(), "%016x");
            fields.printValue("TTL", response.getTTL());
        }

        @Override
        public Object toJson() {
            Map<String, Object> json = GoJson.fieldsOf(response.getHeader());
            json.put("ID", response.getID());
            json.put("TTL", response.getTTL());
            return json;
        }

        @Override
        public LeaseKeepAliveResponse toProtobuf() {
            return response;
        }
    }
}
