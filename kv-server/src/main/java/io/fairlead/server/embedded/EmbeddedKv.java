package io.fairlead.server.embedded;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster inside this JVM, with everything that the server has, on free ports of the loopback address.
 *
 * <pre>{@code
 * try (EmbeddedKv kv = EmbeddedKv.start()) {
 *     Client client = Client.builder().endpoints(kv.endpoints()).build();
 * }
 * }</pre>
 *
 * <p>Members can be killed, paused and cut off, to see what a program does then.
 *
 * <p><b>Threads:</b> any.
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

    /** Starts a cluster of one member, whose data goes when it is closed. */
    public static EmbeddedKv start() {
        return builder().start();
    }

    /** A cluster that is yet to be described. */
    public static Builder builder() {
        return new Builder();
    }

    /** What a cluster is to be like. */
    public static final class Builder {
        private int size = 1;
        private @Nullable Path directory;
        private List<String> options = List.of();

        private Builder() {}

        /** How many members it has; one unless said. */
        public Builder members(int count) {
            if (count < 1 || count > MOST_MEMBERS) {
                throw new IllegalArgumentException("a cluster has 1 to " + MOST_MEMBERS + " members, not " + count);
            }
            size = count;
            return this;
        }

        /** Where its data is kept for the next time. Without this it goes when the cluster is closed. */
        public Builder directory(Path kept) {
            directory = kept;
            return this;
        }

        /** Options of every member, as on the server's command line: {@code "--auto-compaction-retention=1h"}. */
        public Builder options(String... flags) {
            options = List.of(flags);
            return this;
        }

        /**
         * Starts it; returns when all members serve their clients.
         *
         * @throws StartException if it cannot be started; the message says why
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
                throw new UncheckedIOException("a cluster cannot be set up: " + e.getMessage(), e);
            }
        }

        private ServerConfig config(Path home, int member, PortBlock ports) {
            List<String> cluster = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                cluster.add("n" + (i + 1) + "=" + url(ports.get(size + i)));
            }
            String clients = url(ports.get(member));
            String peers = url(ports.get(size + member));
            List<String> arguments = new ArrayList<>(List.of(
                    "--name=n" + (member + 1),
                    "--data-dir=" + home.resolve("n" + (member + 1)),
                    "--listen-client-urls=" + clients,
                    "--advertise-client-urls=" + clients,
                    "--listen-peer-urls=" + peers,
                    "--initial-advertise-peer-urls=" + peers,
                    "--initial-cluster=" + String.join(",", cluster)));
            Map.of(
                            "--zookeeper-port",
                            ports.get(2 * size + member),
                            "--dns-port",
                            ports.get(3 * size + member),
                            "--enable-v2",
                            true)
                    .forEach((door, value) -> {
                        if (options.stream().noneMatch(option -> option.startsWith(door))) {
                            arguments.add(door + "=" + value);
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
        members.forEach(EmbeddedMember::awaitLeader); // None is in the way of another any more.
    }

    /** On threads of their own: a founder waits for the others. */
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

    /** All members, also those that do not run. */
    public List<EmbeddedMember> members() {
        return members;
    }

    /** Where clients reach the members, for clients that take a list of URLs. */
    public List<URI> endpoints() {
        return members.stream().map(EmbeddedMember::endpoint).toList();
    }

    /** The member that most others follow; empty while there is none. */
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

    /** Cuts members off from all others, though not from each other, nor from clients; {@link #heal} ends it. */
    public void partition(EmbeddedMember... apart) {
        network.partition(Arrays.stream(apart).map(EmbeddedMember::id).collect(Collectors.toSet()));
    }

    /** Has all members run and reach each other again; returns when all serve their clients. */
    public void heal() {
        network.partition(Set.of());
        members.forEach(EmbeddedMember::resume);
        startAll();
    }

    /** Ends all members. */
    @Override
    public void close() {
        members.forEach(EmbeddedMember::resume);
        allAtOnce(EmbeddedMember::stop);
        ports.close();
        if (temporary != null && Files.exists(temporary)) {
            delete(temporary);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the data of a cluster cannot be deleted: " + e.getMessage(), e);
        }
    }
}
