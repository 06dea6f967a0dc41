package io.fairlead.server.embedded;

import io.fairlead.kv.auth.Need;
import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One member of an {@link EmbeddedKv}. Its address and its data stay when it ends and is started again.
 *
 * <p><b>Threads:</b> any; what is done to one member is done one after the other.
 */
public final class EmbeddedMember {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final ServerConfig config;
    private final Network network;
    private @Nullable Running running;
    private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    private record Running(Server server, Wire wire) {}

    EmbeddedMember(ServerConfig config, Network network) {
        this.config = config;
        this.network = network;
    }

    /** What the others call it: {@code n1}, {@code n2} and so on. */
    public String name() {
        return config.name();
    }

    /** Where its clients reach it. */
    public URI endpoint() {
        return URI.create(config.advertiseClientUrls().get(0));
    }

    /**
     * The store, without a client between.
     *
     * @throws IllegalStateException unless the member runs
     */
    public LocalKv store() {
        return LocalKv.of(server());
    }

    /**
     * The member as it runs now: another one after each start.
     *
     * @throws IllegalStateException unless the member runs
     */
    public synchronized Server server() {
        if (running == null) {
            throw new IllegalStateException("member " + this + " does not run");
        }
        return running.server();
    }

    /** Where clients of ZooKeeper reach it, as their connect strings have it. */
    public String zooKeeper() {
        return endpoint().getHost() + ":" + config.clients().zooKeeper().port();
    }

    /** Where it answers DNS. */
    public InetSocketAddress dns() {
        return new InetSocketAddress(
                endpoint().getHost(), config.clients().dns().port());
    }

    Path dataDirectory() {
        return config.dataDirectory();
    }

    long id() {
        return config.self().id();
    }

    /** Tells if it was started and has not ended since. */
    public synchronized boolean isRunning() {
        return running != null;
    }

    /** Whom this member believes to lead; 0 for nobody, also while it does not run. */
    synchronized long leader() {
        return running == null || !resumed.isDone()
                ? 0
                : running.server().replica().standing().leader();
    }

    /** Starts it, unless it runs; returns when clients can connect. */
    public synchronized void start() {
        if (running == null) {
            CompletableFuture<Wire> wire = new CompletableFuture<>();
            Server server = Server.start(config, transport -> {
                wire.complete(new Wire(transport, network));
                return wire.join();
            });
            running = new Running(server, wire.join());
        }
    }

    /**
     * Waits until it knows a leader who leads.
     *
     * @throws StartException if there is none for long
     */
    void awaitLeader() {
        long begun = System.nanoTime();
        while (!reachesLeader()) {
            if (System.nanoTime() - begun > PATIENCE.toNanos()) {
                throw new StartException("member " + this + " finds no leader");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private boolean reachesLeader() {
        Running present;
        synchronized (this) {
            present = running;
        }
        return present == null
                || present.server()
                        .replica()
                        .read(
                                Caller.SERVER,
                                Need.NOTHING,
                                Replica.Freshness.LINEARIZABLE,
                                Replica.Length.SHORT,
                                store -> true)
                        .exceptionally(failure -> false)
                        .toCompletableFuture()
                        .join();
    }

    /** Ends it as an operator does: it hands leadership over, and lets calls end. */
    public synchronized void stop() {
        resume();
        if (running != null) {
            running.server().close();
            running = null;
        }
    }

    /** Ends it as {@code kill -9} does: connections break, and the others have to notice. */
    public synchronized void kill() {
        resume();
        if (running != null) {
            running.server().kill();
            running = null;
        }
    }

    /**
     * Has it do nothing, as a long pause of its JVM or machine does, until {@link #resume}: it is connected, and does not
     * answer.
     */
    public synchronized void pause() {
        if (running != null && resumed.isDone()) {
            resumed = new CompletableFuture<>();
            running.wire().stall(resumed);
            running.server().stall(resumed);
        }
    }

    /** Ends a {@link #pause}; does nothing without one. */
    public synchronized void resume() {
        resumed.complete(null);
    }

    @Override
    public String toString() {
        return name() + " at " + endpoint();
    }
}
