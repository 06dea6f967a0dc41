package io.fairlead.spring;

import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.LocalKv;
import io.fairlead.server.ops.Figure;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member that is embedded in this application. It is either a single-member cluster, or one member of a cluster
 * that the application's instances form.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class ClusterMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMember.class);

    private final Server server;
    private final List<URI> endpoints;
    private final Runnable end;

    private ClusterMember(Server server, List<URI> endpoints, Runnable end) {
        this.server = server;
        this.endpoints = endpoints;
        this.end = end;
    }

    /** Starts a member, and returns when it accepts requests. In a cluster, requests wait until there is a leader. */
    static ClusterMember start(Map<String, String> options) {
        ClusterMember member = options.containsKey("initial-cluster") ? ofCluster(options) : alone(options);
        LOG.info("embedded member started; etcd, Eureka and config center clients can connect to {}", member.endpoints);
        return member;
    }

    private static ClusterMember ofCluster(Map<String, String> options) {
        ServerConfig config = Settings.parse(flags(options));
        Server server = Server.start(config);
        List<URI> endpoints =
                config.advertiseClientUrls().stream().map(URI::create).toList();
        return new ClusterMember(server, endpoints, server::close);
    }

    private static ClusterMember alone(Map<String, String> options) {
        Map<String, String> others = new LinkedHashMap<>(options);
        String directory = others.remove("data-dir");
        EmbeddedKv.Builder builder = EmbeddedKv.builder().options(flags(others));
        EmbeddedKv kv = (directory == null ? builder : builder.directory(Path.of(directory))).start();
        EmbeddedMember member = kv.members().get(0);
        return new ClusterMember(member.server(), kv.endpoints(), kv::close);
    }

    private static String[] flags(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> "--" + option.getKey() + "=" + option.getValue())
                .toArray(String[]::new);
    }

    /** Returns in-process access to the replicated store. */
    public LocalKv store() {
        return LocalKv.of(server);
    }

    /** Returns the client URLs of this member, for clients of etcd, Eureka and the other protocols. */
    public List<URI> endpoints() {
        return endpoints;
    }

    /** Returns whether this member knows a leader. Without one, writes and linearizable reads fail. */
    public boolean hasLeader() {
        return server.replica().raftStatus().hasLeader();
    }

    /** Why the member rejects writes; empty if it does not. */
    String problem() {
        return server.problem();
    }

    /**
     * Calls {@code action} when the member has been removed from its cluster, or has failed and cannot repair itself. The
     * application keeps running. The action must not block.
     */
    public void onFailure(Consumer<Throwable> action) {
        server.onFailure(action);
    }

    /** Returns the current values of the member's metrics. */
    public List<Figure> metrics() {
        return server.metrics();
    }

    /** @deprecated Use {@link #metrics()}. */
    @Deprecated
    public List<Figure> figures() {
        return metrics();
    }

    @Override
    public void close() {
        end.run();
    }
}
