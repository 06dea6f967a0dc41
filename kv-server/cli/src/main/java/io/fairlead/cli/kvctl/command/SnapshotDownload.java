package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.StatusQueries;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.SnapshotRequest;
import io.fairlead.kv.proto.SnapshotResponse;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Downloads one snapshot from the most current member among the endpoints that provides one. */
final class SnapshotDownload {
    private final ClusterClient client;
    private final Terminal terminal;
    private boolean hasWritten;

    /** Opens the destination for one attempt. */
    interface Target {
        OutputStream open() throws IOException;
    }

    SnapshotDownload(ClusterClient client, Terminal terminal) {
        this.client = client;
        this.terminal = terminal;
    }

    /**
     * Writes the snapshot, and returns the version of the server.
     *
     * @param canRestart whether opening the target discards what a failed attempt has written
     */
    String writeTo(Target target, boolean canRestart) throws IOException {
        List<Endpoint> sources = client.endpoints().size() == 1 ? client.endpoints() : chooseSources();
        for (int i = 0; ; i++) {
            try {
                return download(sources.get(i), target.open());
            } catch (CallException e) {
                if (i == sources.size() - 1
                        || (hasWritten && !canRestart)
                        || e.reason().contains("permission denied")) {
                    throw e;
                }
                terminal.warn("Note: trying another member, because " + sources.get(i) + " failed: " + e.reason());
            }
        }
    }

    private List<Endpoint> chooseSources() {
        List<MemberStatus> all = StatusQueries.queryEndpoints(client);
        List<MemberStatus> led =
                all.stream().filter(member -> member.status().getLeader() != 0).toList();
        List<MemberStatus> sources = led.isEmpty() ? all : led;
        if (sources.stream()
                        .map(member -> member.status().getHeader().getClusterId())
                        .distinct()
                        .count()
                > 1) {
            throw CommandException.badArguments("the endpoints " + client.endpoints()
                    + " belong to different clusters: name those of one in --endpoints");
        }
        if (led.isEmpty()) {
            terminal.warn(
                    client.config().user() == null
                            ? "Warning: no endpoint has a leader, so the snapshot can lack the latest writes"
                            : "Warning: no endpoint has a leader, which a password needs: use an API token, or stop a member and copy its data directory");
        }
        return sources.stream().map(member -> Endpoint.parse(member.endpoint())).toList();
    }

    private String download(Endpoint source, OutputStream target) throws IOException {
        String version = "";
        try (OutputStream out = new BufferedOutputStream(target, 1 << 20);
                ClientStream<SnapshotResponse> parts =
                        client.openStream(source, "etcdserverpb.Maintenance/Snapshot", SnapshotResponse.parser())) {
            parts.send(SnapshotRequest.getDefaultInstance());
            parts.halfClose();
            SnapshotResponse part = parts.awaitNextResponse();
            long total =
                    part == null ? 0 : part.getRemainingBytes() + part.getBlob().size();
            try (ProgressBar progress = new ProgressBar(terminal, "snapshot", total)) {
                for (; part != null; part = parts.awaitNextResponse()) {
                    version = part.getVersion().isEmpty() ? version : part.getVersion();
                    hasWritten = true;
                    part.getBlob().writeTo(out);
                    progress.update(total - part.getRemainingBytes());
                }
            }
        }
        return version;
    }
}
