package io.fairlead.bench.compare;

import io.fairlead.bench.http1.HttpRequests;
import io.fairlead.bench.http1.HttpSession;
import io.fairlead.bench.http2.GrpcSessions;
import io.fairlead.bench.http2.LeaderProbe;
import io.fairlead.bench.http2.SignIn;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.measure.MetricsPage;
import io.fairlead.bench.zookeeper.ZooKeeperSessions;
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
final class EtcdLike implements Product {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** The offset from the plaintext client port to the TLS or ZooKeeper port. */
    private static final int SECOND_PORT = 50;

    private static final int FIRST_FURTHER_PORT = 25_090;

    private final String name;
    private final Path program;
    private final String hint;
    private final List<String> moreFlags;
    private final int firstPort;
    private final Way way;
    private String token = "";

    private EtcdLike(String name, Path program, String hint, List<String> moreFlags, int firstPort, Way way) {
        this.way = way;
        this.name = name;
        this.program = program;
        this.hint = hint;
        this.moreFlags = List.copyOf(moreFlags);
        this.firstPort = firstPort;
    }

    /** Returns the etcd that is installed by the system package. */
    static EtcdLike etcd(List<String> moreFlags) {
        List<String> flags = new ArrayList<>(List.of("--log-level", "error", "--quota-backend-bytes", "8589934592"));
        flags.addAll(moreFlags);
        return new EtcdLike(
                "etcd",
                Path.of("/usr/bin/etcd"),
                "install it with: apt-get install etcd-server",
                flags,
                24790,
                Way.GRPC);
    }

    /** Returns the Fairlead distribution in {@code home}. */
    static EtcdLike fairlead(Path home, List<String> moreFlags) {
        return new EtcdLike(
                "fairlead",
                home.resolve("bin/kv-server"),
                "build it with: ./mvnw -pl kv-server/dist -am -DskipTests package",
                moreFlags,
                24890,
                Way.GRPC);
    }

    /**
     * Returns the product for {@code fairlead}, {@code etcd} or the path of an etcd executable.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    static EtcdLike named(String name, Path home, List<String> moreFlags) {
        return switch (name) {
            case "fairlead" -> fairlead(home, moreFlags);
            case "etcd" -> etcd(moreFlags);
            default -> {
                if (!name.contains("/")) {
                    throw new IllegalArgumentException(
                            "unknown product '" + name + "', expected fairlead, etcd or the path of an etcd");
                }
                yield etcd(moreFlags).at(Path.of(name));
            }
        };
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String describe() {
        return firstLine(List.of(program.toString(), "--version")) + " " + String.join(" ", moreFlags);
    }

    private static String firstLine(List<String> command) {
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
    public boolean takesTransactions() {
        return way == Way.GRPC;
    }

    @Override
    public void check() throws IOException {
        if (!Files.isExecutable(program)) {
            throw new IOException("cannot find " + program + "; " + hint);
        }
    }

    @Override
    public Member start(Path directory, int number, int size) throws IOException {
        return start(directory, number, size, "new");
    }

    /** Adds a permanent learner to the cluster of members 0 to {@code number - 1}, and starts it. */
    Member addLearner(Member voter, Path directory, int number) throws IOException {
        String body = "{\"isLearner\":true,\"peerURLs\":[\"" + peerUrl(number) + "\"]}";
        int status =
                BlockingHttp.statusOf(voter.client(), new BlockingHttp.Request("POST", "/v3/cluster/member/add", body));
        if (status != 200) {
            throw new IOException("adding a learner failed with status " + status);
        }
        return start(directory, number, number + 1, "existing");
    }

    private Member start(Path directory, int number, int size, String state) throws IOException {
        String clientUrl = "http://127.0.0.1:" + clientPort(number);
        String peerUrl = peerUrl(number);
        int secondPort = clientPort(number) + SECOND_PORT;
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--name",
                "m" + number,
                "--data-dir",
                directory.resolve("data").toString(),
                "--listen-client-urls",
                way == Way.TLS ? clientUrl + ",https://127.0.0.1:" + secondPort : clientUrl,
                "--advertise-client-urls",
                clientUrl,
                "--listen-peer-urls",
                peerUrl,
                "--initial-advertise-peer-urls",
                peerUrl,
                "--initial-cluster-state",
                state,
                "--initial-cluster",
                IntStream.range(0, size)
                        .mapToObj(i -> "m" + i + "=" + peerUrl(i))
                        .collect(Collectors.joining(","))));
        if (way == Way.TLS) {
            command.addAll(List.of("--auto-tls", "--peer-auto-tls"));
        } else if (way == Way.ZOOKEEPER) {
            command.add("--zookeeper-port=" + secondPort);
        }
        command.addAll(moreFlags);
        return new Member(
                command,
                Map.of(
                        "FAIRLEAD_JAVA_OPTS",
                        "-Xlog:gc:file=gc.log " + System.getenv().getOrDefault("FAIRLEAD_JAVA_OPTS", "")),
                directory,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort(number)));
    }

    /** Returns a copy whose clients use the given protocol. */
    EtcdLike by(Way other) {
        return new EtcdLike(name, program, hint, moreFlags, firstPort, other);
    }

    /** Returns a copy that runs another executable and is named after that file. */
    EtcdLike at(Path other) {
        return new EtcdLike(
                other.toFile().getName(),
                other.toAbsolutePath(),
                "specify the path of an executable",
                moreFlags,
                firstPort,
                way);
    }

    /** Returns a copy with its own name and port range, so that it can run concurrently with other products. */
    EtcdLike apart(String otherName, int number) {
        return new EtcdLike(otherName, program, hint, moreFlags, FIRST_FURTHER_PORT + 2 * SECOND_PORT * number, way);
    }

    private int clientPort(int number) {
        return firstPort + 2 * number;
    }

    private String peerUrl(int number) {
        return (way == Way.TLS ? "https" : "http") + "://127.0.0.1:" + (clientPort(number) + 1);
    }

    @Override
    public void prepare(Member leader) throws IOException {
        if (way == Way.AUTH) {
            token = SignIn.enable(leader.client());
        }
    }

    @Override
    public boolean hasJit() {
        return name.equals("fairlead");
    }

    @Override
    public boolean isLeader(Member member) {
        try {
            return way == Way.AUTH ? MetricsPage.leads(member.client()) : LeaderProbe.isLeader(member.client());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException e) {
            return false; // The member is unreachable or not ready yet.
        }
    }

    @Override
    public SessionFactory sessions(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        List<InetSocketAddress> second = endpoints.stream()
                .map(one -> new InetSocketAddress(one.getAddress(), one.getPort() + SECOND_PORT))
                .toList();
        return switch (way) {
            case GRPC, AUTH -> new GrpcSessions(channelType, endpoints, workload, CALL_TIMEOUT, false, token);
            case TLS -> new GrpcSessions(channelType, second, workload, CALL_TIMEOUT, true, token);
            case GATEWAY -> HttpSession.factory(channelType, endpoints, HttpRequests.gateway(workload));
            case EUREKA -> HttpSession.factory(channelType, endpoints, HttpRequests.eureka());
            case ZOOKEEPER -> new ZooKeeperSessions(channelType, second, workload);
        };
    }
}
