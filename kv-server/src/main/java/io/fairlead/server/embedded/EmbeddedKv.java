package io.fairlead.server.embedded;

import io.fairlead.kv.rocks.Directories;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.StartException;
import io.fairlead.server.embedded.process.MemberFlags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An embedded cluster that runs inside this JVM. It has all features of the server, and listens on free ports of the
 * loopback address.
 *
 * <pre>{@code
 * try (EmbeddedKv kv = EmbeddedKv.start()) {
 *     Client client = Client.builder().endpoints(kv.endpoints()).build();
 * }
 * }</pre>
 *
 * <p>Members can be killed, paused and partitioned, to test how an application handles these failures.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class EmbeddedKv implements AutoCloseable {
    private static final int MOST_MEMBERS = 9;
    private static final int ATTEMPTS = 3;

    private final Network network;
    private final PortBlock ports;
    private final List<EmbeddedMember> members;
    private final @Nullable Path temporary;

    private EmbeddedKv(Network network, PortBlock ports, List<EmbeddedMember> members, @Nullable Path temporary) {
        this.network = network;
        this.ports = ports;
        this.members = members;
        this.temporary = temporary;
    }

    /** Starts a single-member cluster whose data is deleted when it is closed. */
    public static EmbeddedKv start() {
        return builder().start();
    }

    /** Returns a builder to configure and start a cluster. */
    public static Builder builder() {
        return new Builder();
    }

    /** Configures and starts an embedded cluster. */
    public static final class Builder {
        private int size = 1;
        private @Nullable Path directory;
        private List<String> options = List.of();

        private Builder() {}

        /** Sets the number of members, 1 to 9. The default is 1. */
        public Builder members(int count) {
            if (count < 1 || count > MOST_MEMBERS) {
                throw new IllegalArgumentException(
                        "the number of members must be 1 to " + MOST_MEMBERS + ", but is " + count);
            }
            size = count;
            return this;
        }

        /**
         * Sets a directory in which the data is kept after the cluster is closed. By default, the cluster uses a
         * temporary directory and deletes it.
         */
        public Builder directory(Path kept) {
            directory = kept;
            return this;
        }

        /** Sets server flags for all members, for example {@code "--auto-compaction-retention=1h"}. */
        public Builder options(String... flags) {
            options = List.of(flags);
            return this;
        }

        /**
         * Starts the cluster, and returns when all members serve clients.
         *
         * @throws StartException if the cluster cannot be started; the message gives the reason
         */
        public EmbeddedKv start() {
            for (int attempt = 1; ; attempt++) {
                EmbeddedKv cluster = create();
                try {
                    cluster.startAll();
                    return cluster;
                } catch (StartException e) {
                    cluster.close();
                    boolean wasPortTaken = String.valueOf(e.getMessage()).contains("in use");
                    if (!wasPortTaken || attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        }

        private EmbeddedKv create() {
            try {
                Path temporary = directory == null ? Files.createTempDirectory("fairlead-") : null;
                Path home = temporary == null ? Objects.requireNonNull(directory) : temporary;
                PortBlock ports = PortBlock.take(4 * size);
                List<EmbeddedMember> members = new ArrayList<>();
                Network network = new Network();
                try {
                    for (int i = 0; i < size; i++) {
                        members.add(new EmbeddedMember(config(home, i, ports), network));
                    }
                } catch (StartException e) {
                    new EmbeddedKv(network, ports, List.of(), temporary).close();
                    throw e;
                }
                return new EmbeddedKv(network, ports, List.copyOf(members), temporary);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot set up the embedded cluster: " + e.getMessage(), e);
            }
        }

        private ServerConfig config(Path home, int member, PortBlock ports) {
            List<String> cluster = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                cluster.add("n" + (i + 1) + "=" + url(ports.get(size + i)));
            }
            String clients = url(ports.get(member));
            String peers = url(ports.get(size + member));
            String name = "n" + (member + 1);
            MemberFlags flags = new MemberFlags(name, home.resolve(name), clients, peers, String.join(",", cluster));
            List<String> arguments = new ArrayList<>(flags.toArguments());
            Map.of(
                            "--zookeeper-port",
                            ports.get(2 * size + member),
                            "--dns-port",
                            ports.get(3 * size + member),
                            "--enable-v2",
                            true)
                    .forEach((flag, value) -> {
                        if (options.stream().noneMatch(option -> option.startsWith(flag))) {
                            arguments.add(flag + "=" + value);
                        }
                    });
            arguments.addAll(options);
            return Settings.parse(arguments.toArray(String[]::new));
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private void startAll() {
        allAtOnce(EmbeddedMember::start);
        members.forEach(EmbeddedMember::awaitLeader); // All have started, so none blocks an election.
        members.forEach(EmbeddedMember::awaitFeatureLevel);
    }

    /** Runs the action for each member on its own thread, because initial members wait for each other. */
    private void allAtOnce(Consumer<EmbeddedMember> action) {
        List<CompletableFuture<Void>> done = members.stream()
                .map(member -> CompletableFuture.runAsync(
                        () -> action.accept(member), task -> new Thread(task, "embedded-" + member.name()).start()))
                .toList();
        try {
            CompletableFuture.allOf(done.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns all members, including stopped ones. */
    public List<EmbeddedMember> members() {
        return members;
    }

    /** Returns the client URLs of all members. */
    public List<URI> endpoints() {
        return members.stream().map(EmbeddedMember::endpoint).toList();
    }

    /** Returns the leader that a majority of the members follows; empty if there is none. */
    public Optional<EmbeddedMember> leader() {
        return members.stream()
                .filter(member -> member.leader() == member.id())
                .filter(member -> 2
                                * members.stream()
                                        .filter(other -> other.leader() == member.id())
                                        .count()
                        > members.size())
                .findFirst();
    }

    /**
     * Creates a network partition between the given members and all others. The given members can still reach each
     * other, and clients can reach all members. It replaces any previous partition, and lasts until {@link #heal}.
     */
    public void partition(EmbeddedMember... apart) {
        network.partition(Arrays.stream(apart).map(EmbeddedMember::id).collect(Collectors.toSet()));
    }

    /** Ends the partition, resumes paused members and restarts stopped ones. Returns when all serve clients. */
    public void heal() {
        network.partition(Set.of());
        members.forEach(EmbeddedMember::resume);
        startAll();
    }

    /** Stops all members, and deletes the data if it is in a temporary directory. */
    @Override
    public void close() {
        members.forEach(EmbeddedMember::resume);
        allAtOnce(EmbeddedMember::stop);
        ports.close();
        if (temporary != null) {
            delete(temporary);
        }
    }

    private static void delete(Path directory) {
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the embedded cluster's data: " + e.getMessage(), e);
        }
    }
}
