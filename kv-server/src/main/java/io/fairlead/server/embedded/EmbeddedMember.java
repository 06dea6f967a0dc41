package io.fairlead.server.embedded;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.server.HostPort;
import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One member of an {@link EmbeddedKv}. It keeps its addresses and its data when it is stopped and restarted.
 *
 * <p><b>Threads:</b> thread-safe. Operations on one member run one at a time.
 */
public final class EmbeddedMember {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final ServerConfig config;
    private final Network network;
    private @Nullable Running running;
    private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    /** The wire changes when the server restarts itself. */
    private record Running(Server server, AtomicReference<Wire> wire) {}

    EmbeddedMember(ServerConfig config, Network network) {
        this.config = config;
        this.network = network;
    }

    /** Returns the member's name: {@code n1}, {@code n2} and so on. */
    public String name() {
        return config.name();
    }

    /** Returns the member's client URL. */
    public URI endpoint() {
        return URI.create(config.advertiseClientUrls().get(0));
    }

    /**
     * Returns in-process access to the store, which needs no client library.
     *
     * @throws IllegalStateException if the member is not running
     */
    public LocalKv store() {
        return LocalKv.of(server());
    }

    /**
     * Returns the running server. Each {@link #start} creates a new instance.
     *
     * @throws IllegalStateException if the member is not running
     */
    public synchronized Server server() {
        if (running == null) {
            throw new IllegalStateException("member " + this + " is not running");
        }
        return running.server();
    }

    /** Returns the address for ZooKeeper clients, as {@code host:port} for a connect string. */
    public String zooKeeper() {
        return host() + ":" + config.clients().zooKeeper().port();
    }

    private String host() {
        return HostPort.firstTcp(List.of(endpoint().toString()))
                .map(HostPort::urlHost)
                .orElse("127.0.0.1");
    }

    /** Returns the address of the member's DNS server. */
    public InetSocketAddress dns() {
        return new InetSocketAddress(host(), config.clients().dns().port());
    }

    Path dataDirectory() {
        return config.dataDirectory();
    }

    long id() {
        return config.self().id();
    }

    /** Returns whether the member has been started and has not been stopped or killed since. */
    public synchronized boolean isRunning() {
        return running != null;
    }

    /** Returns the ID of the leader that this member knows; 0 if it knows none, or is stopped or paused. */
    synchronized long leader() {
        return running == null || !resumed.isDone()
                ? 0
                : running.server().replica().raftStatus().leader();
    }

    /** Starts the member if it is not running, and returns when clients can connect. */
    public synchronized void start() {
        if (running == null) {
            AtomicReference<Wire> wire = new AtomicReference<>();
            Server server = Server.start(config, transport -> {
                Wire opened = new Wire(transport, network);
                wire.set(opened);
                return opened;
            });
            running = new Running(server, wire);
        }
    }

    /**
     * Waits until a linearizable read succeeds on this member.
     *
     * @throws StartException if there is no leader within the timeout
     */
    void awaitLeader() {
        long begun = System.nanoTime();
        while (!reachesLeader()) {
            if (System.nanoTime() - begun > LEADER_TIMEOUT.toNanos()) {
                throw new StartException(
                        "member " + this + " found no leader within " + LEADER_TIMEOUT.toSeconds() + " s");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /**
     * Waits until a new cluster has all features, which can take longer on a busy machine than requests wait for it. A cluster
     * from a kept directory may never get them, if it has a member that was added but not started.
     */
    void awaitFeatureLevel() {
        LocalMember member = server().localMember();
        long begun = System.nanoTime();
        while (member.revision() <= 1
                && !hasAllFeatures(member)
                && System.nanoTime() - begun < LEADER_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static boolean hasAllFeatures(LocalMember member) {
        return member.read(false, false, store -> store.featureLevel() >= FeatureLevel.SUPPORTED)
                .exceptionally(failure -> false)
                .toCompletableFuture()
                .join();
    }

    private boolean reachesLeader() {
        Running present;
        synchronized (this) {
            present = running;
        }
        return present == null
                || present.server()
                        .localMember()
                        .read(true, false, store -> true)
                        .exceptionally(failure -> false)
                        .toCompletableFuture()
                        .join();
    }

    /** Stops the member gracefully: it transfers leadership and lets requests in flight finish. */
    public synchronized void stop() {
        resume();
        if (running != null) {
            running.server().close();
            running = null;
        }
    }

    /** Stops the member abruptly, like {@code kill -9}. Connections break, and the other members must detect it. */
    public synchronized void kill() {
        resume();
        if (running != null) {
            running.server().kill();
            running = null;
        }
    }

    /**
     * Simulates a long pause of the JVM or the machine until {@link #resume} is called. The member keeps its
     * connections open, but does not respond.
     */
    public synchronized void pause() {
        if (running != null && resumed.isDone()) {
            resumed = new CompletableFuture<>();
            Objects.requireNonNull(running.wire().get()).stall(resumed);
            running.server().stall(resumed);
        }
    }

    /** Ends a {@link #pause}. Does nothing if the member is not paused. */
    public synchronized void resume() {
        resumed.complete(null);
    }

    @Override
    public String toString() {
        return name() + " at " + endpoint();
    }
}
