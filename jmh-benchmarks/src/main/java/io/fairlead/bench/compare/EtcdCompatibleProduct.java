package io.fairlead.bench.compare;

import io.fairlead.bench.http1.HttpRequests;
import io.fairlead.bench.http1.HttpSession;
import io.fairlead.bench.http2.AuthSetup;
import io.fairlead.bench.http2.GrpcSessions;
import io.fairlead.bench.http2.LeaderProbe;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.measure.MetricsScraper;
import io.fairlead.bench.zookeeper.ZooKeeperSessions;
import io.fairlead.server.embedded.process.MemberFlags;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A product that accepts etcd's flags and protocols: etcd itself or Fairlead. */
final class EtcdCompatibleProduct implements Product {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** The offset from the plaintext client port to the TLS or ZooKeeper port. */
    private static final int SECOND_PORT_OFFSET = 50;

    private static final int FIRST_EXTRA_PORT = 25_090;

    private final String name;
    private final Path program;
    private final String hint;
    private final List<String> extraFlags;
    private final int firstPort;
    private final ClientProtocol protocol;
    private String token = "";

    private EtcdCompatibleProduct(
            String name, Path program, String hint, List<String> extraFlags, int firstPort, ClientProtocol protocol) {
        this.protocol = protocol;
        this.name = name;
        this.program = program;
        this.hint = hint;
        this.extraFlags = List.copyOf(extraFlags);
        this.firstPort = firstPort;
    }

    /** Returns the etcd that is installed by the system package. */
    static EtcdCompatibleProduct forEtcd(List<String> extraFlags) {
        List<String> flags = new ArrayList<>(List.of("--log-level", "error", "--quota-backend-bytes", "8589934592"));
        flags.addAll(extraFlags);
        return new EtcdCompatibleProduct(
                "etcd",
                Path.of("/usr/bin/etcd"),
                "install it with: apt-get install etcd-server",
                flags,
                24790,
                ClientProtocol.GRPC);
    }

    /** Returns the Fairlead distribution in {@code home}. */
    static EtcdCompatibleProduct forFairlead(Path home, List<String> extraFlags) {
        return new EtcdCompatibleProduct(
                "fairlead",
                home.resolve("bin/kv-server"),
                "build it with: ./mvnw -pl kv-server/dist -am -DskipTests package",
                extraFlags,
                24890,
                ClientProtocol.GRPC);
    }

    /**
     * Returns the product for {@code fairlead}, {@code etcd} or the path of an etcd executable.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    static EtcdCompatibleProduct forName(String name, Path home, List<String> extraFlags) {
        return switch (name) {
            case "fairlead" -> forFairlead(home, extraFlags);
            case "etcd" -> forEtcd(extraFlags);
            default -> {
                if (!name.contains("/")) {
                    throw new IllegalArgumentException(
                            "unknown product '" + name + "', expected fairlead, etcd or the path of an etcd");
                }
                yield forEtcd(extraFlags).withExecutable(Path.of(name));
            }
        };
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String describe() {
        return runAndReadFirstLine(List.of(program.toString(), "--version")) + " " + String.join(" ", extraFlags);
    }

    private static String runAndReadFirstLine(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try (InputStream out = process.getInputStream()) {
                return new String(out.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .findFirst()
                        .orElse("");
            }
        } catch (IOException e) {
            return "of unknown version";
        }
    }

    @Override
    public boolean supportsTransactions() {
        return protocol == ClientProtocol.GRPC;
    }

    @Override
    public void checkInstalled() throws IOException {
        if (!Files.isExecutable(program)) {
            throw new IOException("cannot find " + program + "; " + hint);
        }
    }

    @Override
    public Member startMember(Path directory, int number, int size) throws IOException {
        return startMemberInClusterState(directory, number, size, "new");
    }

    /** Adds a permanent learner to the cluster of members 0 to {@code number - 1}, and starts it. */
    Member addLearner(Member voter, Path directory, int number) throws IOException {
        String body = "{\"isLearner\":true,\"peerURLs\":[\"" + peerUrl(number) + "\"]}";
        int status = BlockingHttp.sendAndGetStatus(
                voter.clientAddress(), new BlockingHttp.Request("POST", "/v3/cluster/member/add", body));
        if (status != 200) {
            throw new IOException("adding a learner failed with status " + status);
        }
        return startMemberInClusterState(directory, number, number + 1, "existing");
    }

    private Member startMemberInClusterState(Path directory, int number, int size, String state) throws IOException {
        String clientUrl = "http://127.0.0.1:" + clientPort(number);
        int secondPort = clientPort(number) + SECOND_PORT_OFFSET;
        String initialCluster = IntStream.range(0, size)
                .mapToObj(i -> "m" + i + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
        MemberFlags flags = new MemberFlags(
                        "m" + number, directory.resolve("data"), clientUrl, peerUrl(number), initialCluster)
                .set("--initial-cluster-state", state);
        List<String> command = new ArrayList<>(List.of(program.toString()));
        if (protocol == ClientProtocol.TLS) {
            flags.set("--listen-client-urls", clientUrl + ",https://127.0.0.1:" + secondPort);
            command.addAll(List.of("--auto-tls", "--peer-auto-tls"));
        } else if (protocol == ClientProtocol.ZOOKEEPER) {
            command.add("--zookeeper-port=" + secondPort);
        }
        command.addAll(flags.toArguments());
        command.addAll(extraFlags);
        return new Member(
                command,
                Map.of(
                        "FAIRLEAD_JAVA_OPTS",
                        "-Xlog:gc:file=gc.log " + System.getenv().getOrDefault("FAIRLEAD_JAVA_OPTS", "")),
                directory,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort(number)));
    }

    /** Returns a copy whose clients use the given protocol. */
    EtcdCompatibleProduct withProtocol(ClientProtocol other) {
        return new EtcdCompatibleProduct(name, program, hint, extraFlags, firstPort, other);
    }

    /** Returns a copy that runs another executable and is named after that file. */
    EtcdCompatibleProduct withExecutable(Path other) {
        return new EtcdCompatibleProduct(
                other.toFile().getName(),
                other.toAbsolutePath(),
                "specify the path of an executable",
                extraFlags,
                firstPort,
                protocol);
    }

    /** Returns a copy with its own name and port range, so that it can run concurrently with other products. */
    EtcdCompatibleProduct withNameAndPorts(String otherName, int number) {
        return new EtcdCompatibleProduct(
                otherName, program, hint, extraFlags, FIRST_EXTRA_PORT + 2 * SECOND_PORT_OFFSET * number, protocol);
    }

    private int clientPort(int number) {
        return firstPort + 2 * number;
    }

    private String peerUrl(int number) {
        return (protocol == ClientProtocol.TLS ? "https" : "http") + "://127.0.0.1:" + (clientPort(number) + 1);
    }

    @Override
    public void prepareClusterForLoad(Member leader) throws IOException {
        if (protocol == ClientProtocol.AUTH) {
            token = AuthSetup.enableAuth(leader.clientAddress());
        }
    }

    @Override
    public boolean hasJitCompiler() {
        return name.equals("fairlead");
    }

    @Override
    public boolean isLeader(Member member) {
        try {
            return protocol == ClientProtocol.AUTH
                    ? MetricsScraper.isLeader(member.clientAddress())
                    : LeaderProbe.isLeader(member.clientAddress());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException e) {
            return false; // The member is unreachable or not ready yet.
        }
    }

    @Override
    public SessionFactory sessionFactory(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        List<InetSocketAddress> second = endpoints.stream()
                .map(endpoint -> new InetSocketAddress(endpoint.getAddress(), endpoint.getPort() + SECOND_PORT_OFFSET))
                .toList();
        return switch (protocol) {
            case GRPC, AUTH -> new GrpcSessions(channelType, endpoints, workload, CALL_TIMEOUT, false, token);
            case TLS -> new GrpcSessions(channelType, second, workload, CALL_TIMEOUT, true, token);
            case GATEWAY ->
                HttpSession.createSessionFactory(channelType, endpoints, HttpRequests.forEtcdJsonGateway(workload));
            case EUREKA -> HttpSession.createSessionFactory(channelType, endpoints, HttpRequests.forEureka());
            case ZOOKEEPER -> new ZooKeeperSessions(channelType, second, workload);
        };
    }
}
