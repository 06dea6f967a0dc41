package io.fairlead.chaos.clients;

import static org.awaitility.Awaitility.await;

import io.fairlead.cli.kvctl.InProcessKvctl;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberFlags;
import io.fairlead.server.tls.Certificates;
import io.fairlead.store.ClientBuilder;
import io.fairlead.store.FairleadStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

/** Servers in this JVM with mutual TLS, authentication and a limit of 128 streams, and what an operator does to them. */
final class Deployment implements AutoCloseable {
    static final Duration HANG_GUARD = Duration.ofMinutes(2);
    static final String UNDERSCORE_HOST = "stack_member";

    final Path directory;
    final List<Integer> ports;
    private final List<Integer> peerPorts;
    private final Map<Integer, Server> servers = new ConcurrentHashMap<>();
    private final AtomicInteger tokens = new AtomicInteger();
    private int generation;
    private String rootToken = "";

    Deployment(Path directory, int size) throws Exception {
        this.directory = directory;
        ports = Stream.generate(FreePort::next).limit(size).toList();
        peerPorts = Stream.generate(FreePort::next).limit(size).toList();
        replaceCertificates();
        wipe();
    }

    /** Replaces the CA and all certificates. */
    void replaceCertificates() throws Exception {
        Certificates authority = new Certificates(directory, "ca");
        // The builder's own method rejects an underscore.
        byte[] names = new GeneralNames(new GeneralName[] {
                    new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                    new GeneralName(GeneralName.iPAddress, "::1"),
                    new GeneralName(GeneralName.dNSName, "localhost"),
                    new GeneralName(GeneralName.dNSName, UNDERSCORE_HOST)
                })
                .getEncoded();
        authority.issueCertificate(
                "member",
                builder -> builder.addExtensionOctetString(Extension.subjectAlternativeName.getId(), false, names));
        authority.issueCertificate("client");
    }

    /** Starts an empty cluster, in which the role {@code app} has the namespace public and the key prefix orders/. */
    void wipe() {
        rootToken = "";
        replaceCluster(Map.of());
        kvctl("role add app");
        kvctl("role grant app write namespace public");
        kvctl("role grant-permission app readwrite orders/ --prefix");
        kvctl("user add root --no-password");
        kvctl("user grant-role root root");
        kvctl("role add root");
        String token = createToken("operator", "root");
        kvctl("auth enable");
        rootToken = token;
    }

    void restore(Path backup) {
        replaceCluster(Map.of("--initial-backup-file", backup.toString()));
    }

    private void replaceCluster(Map<String, String> flags) {
        close();
        generation++;
        forAll(index -> start(index, flags));
        await().atMost(HANG_GUARD)
                .until(() -> servers.values().stream()
                        .allMatch(server -> server.replica().hasCaughtUp()
                                && server.replica().raftStatus().hasLeader()
                                && server.replica().featureLevel() > 1));
    }

    private void start(int index, Map<String, String> more) {
        String cluster = IntStream.range(0, ports.size())
                .mapToObj(i -> "n" + i + "=http://127.0.0.1:" + peerPorts.get(i))
                .collect(Collectors.joining(","));
        MemberFlags flags = new MemberFlags(
                        "n" + index,
                        directory.resolve("data-" + generation + "-" + index),
                        "https://127.0.0.1:" + ports.get(index),
                        "http://127.0.0.1:" + peerPorts.get(index),
                        cluster)
                .set("--election-timeout", "1000")
                .set("--max-concurrent-streams", "128")
                .set("--initial-cluster-token", "cluster-" + generation)
                .set("--cert-file", directory.resolve("member.crt").toString())
                .set("--key-file", directory.resolve("member.key").toString())
                .set("--trusted-ca-file", directory.resolve("ca.crt").toString());
        more.forEach(flags::set);
        servers.put(
                index,
                Server.start(Settings.parse(Stream.concat(flags.toArguments().stream(), Stream.of("--client-cert-auth"))
                        .toArray(String[]::new))));
    }

    void restart(int index) {
        Objects.requireNonNull(servers.get(index)).close();
        start(index, Map.of());
        await().atMost(HANG_GUARD)
                .until(() ->
                        Objects.requireNonNull(servers.get(index)).replica().hasCaughtUp());
    }

    /** Returns the index of the leader, or -1. */
    int leader() {
        return servers.entrySet().stream()
                .filter(each -> each.getValue().replica().leaderTerm() != 0)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    String endpoints() {
        return ports.stream().map(port -> "https://127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    static Map<String, String> environment(Path directory, String endpoints) {
        return new HashMap<>(Map.of(
                "KVCTL_ENDPOINTS",
                endpoints,
                "KVCTL_CACERT",
                directory.resolve("ca.crt").toString(),
                "KVCTL_CERT",
                directory.resolve("client.crt").toString(),
                "KVCTL_KEY",
                directory.resolve("client.key").toString()));
    }

    String kvctl(String command, Path... files) {
        Map<String, String> environment = environment(directory, endpoints());
        environment.putAll(Map.of(
                "KVCTL_TOKEN",
                rootToken,
                "KVCTL_DIAL_TIMEOUT",
                "60s",
                "KVCTL_COMMAND_TIMEOUT",
                "60s",
                "KVCTL_KEEPALIVE_TIMEOUT",
                "60s"));
        return InProcessKvctl.run(environment, command, files);
    }

    String createToken(String name, String role) {
        return kvctl("token create " + name + " --role " + role);
    }

    String createToken(String role) {
        return createToken("token-" + tokens.incrementAndGet(), role);
    }

    static ClientBuilder connect(Path directory, String endpoints) {
        return FairleadStore.connect(endpoints)
                .tls(directory.resolve("client.crt"), directory.resolve("client.key"), directory.resolve("ca.crt"))
                .keyPrefix("orders")
                .requestTimeout(HANG_GUARD);
    }

    ClientBuilder connect() {
        return connect(directory, endpoints());
    }

    private void forAll(Consumer<Integer> action) {
        IntStream.range(0, ports.size())
                .mapToObj(index ->
                        CompletableFuture.runAsync(() -> action.accept(index), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        forAll(index -> Optional.ofNullable(servers.remove(index)).ifPresent(Server::close));
    }
}
