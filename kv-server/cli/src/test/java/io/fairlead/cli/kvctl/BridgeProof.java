package io.fairlead.cli.kvctl;

import static io.fairlead.cli.kvctl.client.HttpApiClient.urlEncode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.bridge.Parallel;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.adapter.consul.RealConsul;
import io.fairlead.server.embedded.process.FreePort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The long trials of {@code kvctl bridge}, which run only on request; CONTRIBUTING.md has the commands. They use real time.
 * The Nacos peer is our own adapter, unless {@code -Dnacos.port} names an empty server on loopback.
 */
@Timeout(1800)
@SuppressWarnings("NullAway.Init")
class BridgeProof {
    private static final Path CLIENTS = Path.of("../target/clients").toAbsolutePath();
    private static final int INSTANCES = 10_000;
    private static final int SERVICES = 500;

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final StringBuilder furtherAgents = new StringBuilder();

    @AfterEach
    void stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        running.push(resource);
        return resource;
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .until(condition);
    }

    private int startPeer(String scheme, int agents) throws Exception {
        if (scheme.equals("consul")) {
            RealConsul consul = own(new RealConsul());
            consul.startAgent(directory, "127.0.0.1", "n1", "-log-level=warn");
            int port = consul.agentAddressOf("127.0.0.1").getPort();
            HttpTester http = new HttpTester(port);
            await(
                    "Consul",
                    () -> http.send("GET", "/v1/health/service/consul").body().contains("serfHealth"));
            for (int i = 2; i <= agents; i++) {
                String host = "127.0.0." + i;
                String node = "n" + i;
                consul.startAgent(directory, host, node, "-log-level=warn");
                furtherAgents.append(
                        "," + host + ":" + consul.agentAddressOf(host).getPort());
                await(
                        node,
                        () -> http.send("GET", "/v1/health/node/" + node).body().contains("serfHealth"));
            }
            return port;
        }
        if (scheme.equals("zookeeper")) {
            return own(BridgeTest.startZooKeeper()).getPort();
        }
        return scheme.equals("nacos") && Integer.getInteger("nacos.port") != null
                ? Integer.getInteger("nacos.port")
                : own(new TestMember()).port();
    }

    private static List<String> java(String classPath, String arguments) {
        return Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath),
                        Stream.of(arguments.split(" ", -1)))
                .toList();
    }

    private Process startBridge(int port, String scheme, int peerPort) throws IOException {
        Process bridge = new ProcessBuilder(java(
                        System.getProperty("java.class.path"),
                        "-Xms32m -Dio.netty.allocator.type=unpooled " + Kvctl.class.getName()
                                + " --endpoints 127.0.0.1:%d bridge --peer %s://127.0.0.1:%d%s --name new --peer-name old"
                                        .formatted(port, scheme, peerPort, furtherAgents)))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        running.push(() -> bridge.destroyForcibly().waitFor());
        return bridge;
    }

    private static CommandRun status(TestMember member) {
        return CommandRun.runKvctl(Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port()), "", "bridge", "status");
    }

    /** An application that calls the next one in the cycle. Files in its home directory tell it to call and to leave. */
    private record Application(ClientProgram program, Path home) {
        void signal(String name) throws IOException {
            Files.createFile(home.resolve(name));
        }

        void awaitLine(String line) {
            await(line + " in " + home, () -> program.outputLines().contains(line));
        }
    }

    private Application startApplication(String framework, int index, String scheme, int port) throws IOException {
        Path home = Files.createTempDirectory(directory, "application");
        Path libraries = CLIENTS.resolve(framework.equals("spring") ? "spring" : "dubbo");
        String arguments = "-Duser.home=%s -Dnacos.server.grpc.port.offset=%d trial.%s %d %s %d %d %s"
                .formatted(
                        home,
                        port == Integer.getInteger("nacos.port", 0) ? 1000 : 0,
                        framework.equals("spring") ? "SpringCycle" : "DubboCycle",
                        index,
                        scheme,
                        port,
                        FreePort.next(),
                        framework.replace("dubbo-", ""));
        return new Application(
                own(new ClientProgram(
                        Map.of(),
                        java(libraries + "/classes" + File.pathSeparator + libraries + "/dependency/*", arguments))),
                home);
    }

    @ParameterizedTest
    @CsvSource({
        "spring,consul",
        "spring,zookeeper",
        "spring,nacos",
        "dubbo-all,zookeeper",
        "dubbo-instance,zookeeper",
        "dubbo-all,nacos"
    })
    void cycle_moves_there_and_back_without_a_failed_call(String framework, String scheme) throws Exception {
        int zooKeeperPort = FreePort.next();
        TestMember member = own(new TestMember("--zookeeper-port=" + zooKeeperPort));
        int oldPort = startPeer(scheme, 1);
        CuttableLink toNew = own(new CuttableLink(member.port()));
        CuttableLink toOld = own(new CuttableLink(oldPort));
        Process bridge = startBridge(toNew.port(), scheme, toOld.port());
        List<Application> all = new ArrayList<>();
        for (int index = 0; index < 3; index++) {
            all.add(startApplication(framework, index, scheme, oldPort));
        }
        all.forEach(one -> one.awaitLine("connected"));
        for (Application one : all) {
            one.signal("call");
        }
        for (int move = 0; move < 6; move++) {
            await("the bridge", () -> {
                String status = status(member).out();
                return status.contains("Direction") && !status.contains("error, ");
            });
            Application moved = startApplication(
                    framework,
                    move % 3,
                    scheme,
                    move >= 3 ? oldPort : scheme.equals("zookeeper") ? zooKeeperPort : member.port());
            all.add(moved);
            moved.signal("call");
            moved.awaitLine("served");
            all.get(move).signal("leave");
            all.get(move).awaitLine("left");
            if (move == 0 || move == 4) {
                bridge.destroyForcibly().waitFor();
                bridge = startBridge(toNew.port(), scheme, toOld.port());
            } else if (move == 1 || move == 3) {
                CuttableLink link = move == 1 ? toOld : toNew;
                link.cut();
                Thread.sleep(20_000);
                link.heal();
            } else if (move == 2) {
                CommandRun.runKvctl(
                        Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port()), "", "bridge", "direction", "to-peer");
                await("the peer to be unused", () -> status(member).exitCode() == 0);
            }
        }
        List<String> lines = all.stream()
                .flatMap(one -> one.program().outputLines().stream())
                .toList();
        List<String> failures =
                lines.stream().filter(line -> line.startsWith("failed")).toList();
        System.out.printf(
                "RESULT %s %s: %d calls, %d failed%n",
                framework, scheme, 100L * Collections.frequency(lines, "100 calls"), failures.size());
        assertThat(failures).isEmpty();
    }

    /** Registers or removes the instance with a port, and looks up the service of a port. */
    private record Fleet(BiConsumer<Integer, Boolean> set, Function<Integer, String> lookUp) {}

    private static String service(int port) {
        return "service-" + port % SERVICES;
    }

    private Fleet fleet(String scheme, int serverPort) throws Exception {
        if (scheme.equals("zookeeper")) {
            return zooKeeperFleet(serverPort);
        }
        HttpTester http = new HttpTester(serverPort, Duration.ofMinutes(1));
        String metadata = "{\"version\":\"1.2.3\",\"zone\":\"east-1\",\"team\":\"checkout\"}";
        return switch (scheme) {
            case "consul" ->
                new Fleet(
                        (port, isUp) -> http.send(
                                "PUT",
                                "/v1/catalog/" + (isUp ? "register" : "deregister"),
                                isUp
                                        ? "{\"Node\":\"h%d\",\"Address\":\"127.0.0.1\",\"Service\":{\"Service\":\"%s\",\"Port\":%d,\"Meta\":%s}}"
                                                .formatted(port, service(port), port, metadata)
                                        : "{\"Node\":\"h" + port + "\"}"),
                        port -> http.send("GET", "/v1/health/service/" + service(port))
                                .body());
            case "nacos" ->
                new Fleet(
                        (port, isUp) -> http.send(
                                isUp ? "POST" : "DELETE",
                                "/nacos/v1/ns/instance?ip=127.0.0.1&port=" + port + "&serviceName=" + service(port)
                                        + "&metadata="
                                        + urlEncode(
                                                "version=1.2.3,preserved.heart.beat.timeout=1800000,preserved.ip.delete.timeout=1800000")),
                        port -> http.send("GET", "/nacos/v1/ns/instance/list?serviceName=" + service(port))
                                .body());
            default ->
                new Fleet(
                        (port, isUp) -> http.send(
                                isUp ? "PUT" : "DELETE",
                                "/registry/v1/services/" + service(port) + "/instances/" + port,
                                isUp
                                        ? "{\"host\":\"127.0.0.1\",\"ttlSeconds\":0,\"port\":" + port + ",\"metadata\":"
                                                + metadata + "}"
                                        : ""),
                        port -> http.send("GET", "/registry/v1/services/" + service(port))
                                .body());
        };
    }

    private Fleet zooKeeperFleet(int serverPort) throws Exception {
        ZooKeeper client = own(new ZooKeeper("127.0.0.1:" + serverPort, 60_000, event -> {}));
        for (int i = -1; i < SERVICES; i++) {
            client.create(
                    i < 0 ? "/services" : "/services/" + service(i),
                    new byte[0],
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
        return new Fleet(
                (port, isUp) -> {
                    String path = "/services/" + service(port) + "/" + port;
                    byte[] data = ("{\"address\":\"127.0.0.1\",\"port\":" + port + "}").getBytes(UTF_8);
                    unchecked(() -> client.multi(List.of(
                            isUp
                                    ? Op.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL)
                                    : Op.delete(path, -1))));
                },
                port -> unchecked(() -> client.getChildren("/services/" + service(port), false)).stream()
                        .map(name -> new String(
                                unchecked(() -> client.getData("/services/" + service(port) + "/" + name, false, null)),
                                UTF_8))
                        .collect(Collectors.joining()));
    }

    private static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static long millisToCross(Fleet from, Fleet to, int port, boolean isUp) {
        from.set().accept(port, isUp);
        long start = System.nanoTime();
        Pattern listed = Pattern.compile("ort\": ?" + port + "\\b");
        await("port " + port, () -> listed.matcher(to.lookUp().apply(port)).find() == isUp);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    /** Half of the fleet has moved. */
    @ParameterizedTest
    @ValueSource(strings = {"fairlead", "consul", "zookeeper", "nacos"})
    void large_fleet_is_kept_in_step_within_256_mib(String scheme) throws Exception {
        TestMember member = own(new TestMember());
        HttpTester http = new HttpTester(member.port());
        int oldPort = startPeer(scheme, 10);
        List<Fleet> sides = List.of(fleet("fairlead", member.port()), fleet(scheme, oldPort));
        Parallel.THREADS.forEach(
                IntStream.rangeClosed(1, INSTANCES).boxed().toList(),
                port -> sides.get(port % 2).set().accept(port, true));
        long start = System.nanoTime();
        Process bridge = startBridge(member.port(), scheme, oldPort);
        for (int port = 1; port <= SERVICES; port++) {
            int first = port;
            await(
                    "the first copy",
                    () -> sides.get(1 - first % 2).lookUp().apply(first).split("(?i)\"port\":", -1).length
                            > INSTANCES / SERVICES);
        }
        long copySeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
        await(
                "a complete copy",
                () -> status(member).out().lines().allMatch(line -> line.matches("(registered|note|Direction|old).*")));
        List<Long> millis = IntStream.range(0, 12)
                .mapToObj(i -> millisToCross(sides.get(i % 2), sides.get(1 - i % 2), 20_000 + i % 6, i < 6))
                .sorted()
                .toList();

        Thread.sleep(10_000);
        LongSupplier logIndex = () -> http.send("POST", "/v3/maintenance/status", "{}")
                .json()
                .required("raftIndex")
                .asLong();
        long index = logIndex.getAsLong();
        Duration cpu = bridge.info().totalCpuDuration().orElseThrow();
        Thread.sleep(65_000); // Every copy is renewed in this time.
        long entries = logIndex.getAsLong() - index;
        long peakMib = Long.parseLong(Files.readString(Path.of("/proc/" + bridge.pid() + "/status"))
                        .replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"))
                / 1024;
        System.out.printf(
                "RESULT %s: first copy %d s; changes %s ms; idle: %d log entries, %d%% of a core; peak RSS %d MiB%n",
                scheme,
                copySeconds,
                millis,
                entries,
                bridge.info().totalCpuDuration().orElseThrow().minus(cpu).toMillis() / 650,
                peakMib);
        assertThat(entries).isZero();
        assertThat(peakMib).isLessThan(256);
        assertThat(millis).allMatch(one -> one < 5_000);
    }
}
