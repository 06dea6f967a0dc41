package io.fairlead.cli.kvctl.command;

import static java.util.Objects.requireNonNull;

import io.fairlead.cli.kvctl.bridge.Bridge;
import io.fairlead.cli.kvctl.bridge.BridgeMetrics;
import io.fairlead.cli.kvctl.bridge.BridgeRecords;
import io.fairlead.cli.kvctl.bridge.BridgeStatus;
import io.fairlead.cli.kvctl.bridge.Direction;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceSync;
import io.fairlead.cli.kvctl.bridge.KeyClient;
import io.fairlead.cli.kvctl.bridge.Round;
import io.fairlead.cli.kvctl.bridge.connector.BridgeScope;
import io.fairlead.cli.kvctl.bridge.connector.Connectors;
import io.fairlead.cli.kvctl.bridge.connector.PeerAddress;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.common.CommandException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code kvctl bridge}: keeps the cluster and another registry in step. */
@Command(
        name = "bridge",
        description = "Keep this cluster in step with Nacos, Consul, ZooKeeper or another Fairlead site.",
        footer = {
            "  kvctl bridge --peer consul://10.0.0.9:8500 --prefix config/ --dry-run",
            "  kvctl bridge --peer nacos://10.0.0.9:8848 -n public -n prod=5f1c",
            "  kvctl bridge --peer fairlead://10.1.0.1:2379 --name east --peer-name west",
            "  kvctl bridge status",
            "",
            "Instances are copied both ways, and documents and keys one way. Locks are never copied.",
            "Run it twice with the same options for a standby."
        })
public final class BridgeCommand implements Callable<Integer> {
    private final CommandContext session;

    @Mixin
    BridgeOptions options = new BridgeOptions();

    @Option(names = "--dry-run", description = "Show what would be copied, and exit without writing.")
    boolean isDryRun;

    @Option(
            names = "--metrics-addr",
            paramLabel = "HOST:PORT",
            description = "Serve Prometheus metrics at /metrics on this address, without TLS or authentication.")
    @Nullable String metricsAddress;

    @Spec
    @Nullable CommandSpec spec;

    public BridgeCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        PeerAddress address = options.address();
        InstanceSync.Rules rules = options.rules(address.product());
        BridgeScope scope = options.scope(address.product());
        if (metricsAddress != null && !metricsAddress.matches("[^/]+:\\d+")) {
            throw CommandException.badArguments("invalid --metrics-addr '" + metricsAddress + "': use HOST:PORT");
        }
        BridgeRecords records = new BridgeRecords(new KeyClient(session.client()), rules.peerName());
        // Of two sites, neither is the obvious source.
        Direction initial = address.product() == PeerAddress.Product.FAIRLEAD ? Direction.OFF : Direction.FROM_PEER;
        try (Connectors connectors =
                new Connectors(records, rules, scope, address, options.peerConfig(address, session))) {
            if (isDryRun) {
                Direction direction = records.direction(initial);
                List<Round> rounds = connectors.comparisons().stream()
                        .map(task -> task.run(new Round(direction, () -> false)))
                        .toList();
                BridgeStatus status = BridgeStatus.of(rules.peerName(), direction, rounds, Long.MAX_VALUE);
                session.print(status);
                session.terminal().warn("Dry run: nothing was written.");
                return status.findings().stream().anyMatch(one -> one.kind() == Kind.ERROR)
                        ? CommandException.FAILED
                        : 0;
            }
            run(new Bridge(records, initial, connectors.allTasks(), session.terminal()::warn));
            return 0;
        }
    }

    /** A signal is the normal way to end the command. It releases the lock, so that a standby need not wait. */
    private void run(Bridge bridge) {
        Optional<BridgeMetrics> metrics = Optional.ofNullable(metricsAddress)
                .map(address -> new BridgeMetrics(Endpoint.parse(address), bridge::metrics));
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            if (!ended.isDone()) {
                                bridge.stop();
                                ended.join();
                                Runtime.getRuntime().halt(0);
                            }
                        },
                        "stop-bridge"));
        try {
            bridge.run();
        } finally {
            ended.complete(true);
            metrics.ifPresent(BridgeMetrics::close);
        }
    }

    @Command(
            name = "status",
            description =
                    "Show whether the peer can be switched off: what still registers there, differs, or cannot be copied.",
            footer = {
                "  kvctl bridge status",
                "  kvctl bridge status --peer-name consul -w json",
                "",
                "The exit code is 0 if it can, 6 if it is still needed, and 1 if no bridge is active."
            })
    int status() {
        BridgeStatus status = selectedBridge().requestStatus();
        session.print(status);
        return status.canSwitchOff() ? 0 : CommandException.DRIFT;
    }

    @Command(
            name = "direction",
            description = "Set the direction in which all processes of a bridge copy documents and keys.",
            footer = {"  kvctl bridge direction to-peer", "  kvctl bridge direction off --peer-name nacos"})
    void direction(
            @Parameters(
                            paramLabel = "from-peer|to-peer|off",
                            description =
                                    "The direction. Until it is set, it is from-peer, or off between Fairlead sites.")
                    String label) {
        Direction direction = Direction.parse(label);
        BridgeRecords records = selectedBridge();
        records.setDirection(direction);
        session.terminal().println("Direction of the bridge to " + records.peerName() + ": " + direction.label());
        if (!BridgeRecords.activeNames(records.keys()).contains(records.peerName())) {
            session.terminal()
                    .warn("Warning: no bridge with this --peer-name is active; the direction applies when one starts.");
        }
    }

    private BridgeRecords selectedBridge() {
        requireNonNull(spec).commandLine().getParseResult().matchedOptions().stream()
                .filter(option -> option.scopeType() != ScopeType.INHERIT)
                .findFirst()
                .ifPresent(option -> {
                    throw CommandException.badArguments(
                            option.longestName() + " applies only to running a bridge; select one with --peer-name");
                });
        KeyClient keys = new KeyClient(session.client());
        List<String> names = options.peerName == null
                ? BridgeRecords.activeNames(keys)
                : List.of(BridgeOptions.checkedName(options.peerName));
        if (names.size() != 1) {
            throw new CommandException(
                    CommandException.FAILED,
                    names.isEmpty()
                            ? "no bridge is active: start one with 'kvctl bridge --peer URL'"
                            : "several bridges are active: select one of " + names + " with --peer-name");
        }
        return new BridgeRecords(keys, names.get(0));
    }
}
