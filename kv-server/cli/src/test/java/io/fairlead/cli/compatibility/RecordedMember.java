package io.fairlead.cli.compatibility;

import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A new member of the build on the class path, with authentication and all protocols. The package-private tables of its
 * operations are read by reflection, because a release cannot be changed for a test.
 */
final class RecordedMember implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("compatibility.timeoutSeconds", 120));

    final Path directory;
    final Ports ports = new Ports(
            FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next());
    final Server server;
    final WebRoutes routes;

    /** The gRPC methods by their path in etcd's gateway. */
    final Map<String, String> gateway = new TreeMap<>();

    final Map<String, Integer> zooKeeperOpCodes = new TreeMap<>();

    /** Those of the {@link #operations} that a step has called. */
    final Set<String> called = new HashSet<>();

    /** The ports of a member. Nothing listens on {@code unused}. */
    record Ports(int client, int peer, int metrics, int zooKeeper, int dns, int unused) {}

    RecordedMember(Path directory) throws IOException, ReflectiveOperationException {
        this.directory = Files.createDirectories(directory);
        String[] flags = {
            "--name=n1",
            "--data-dir=" + directory.resolve("data"),
            "--listen-client-urls=" + url(ports.client),
            "--advertise-client-urls=" + url(ports.client),
            "--listen-peer-urls=" + url(ports.peer),
            "--initial-advertise-peer-urls=" + url(ports.peer),
            "--listen-metrics-urls=" + url(ports.metrics),
            "--zookeeper-port=" + ports.zooKeeper,
            "--zookeeper-max-session-timeout=1h",
            "--dns-port=" + ports.dns,
            "--enable-v2",
            "--bcrypt-cost=4",
            "--encrypt-key-file=" + Files.writeString(directory.resolve("key"), "a key for the comparison"),
            "--initial-root-password-file=" + Files.writeString(directory.resolve("password"), "root-password")
        };
        server = Server.start((ServerConfig)
                method("server.Settings", "read", String[].class, Map.class).invoke(null, flags, Map.of()));
        ((CompletableFuture<?>) method("server.Server", "caughtUp").invoke(server)).join();
        routes = (WebRoutes) method("server.Server", "routes").invoke(server);
        ((Map<?, ?>) method("server.adapter.etcd.gateway.GatewayRoutes", "all").invoke(null))
                .forEach((path, name) -> gateway.put("/v3/" + path, name.toString()));
        for (Field field :
                Class.forName("io.fairlead.server.adapter.zookeeper.OpCode").getDeclaredFields()) {
            if (field.getType() == int.class) {
                field.setAccessible(true);
                zooKeeperOpCodes.put(field.getName(), field.getInt(null));
            }
        }
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    static Method method(String type, String name, Class<?>... parameters) throws ReflectiveOperationException {
        Method method = Class.forName("io.fairlead." + type).getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    /** Nacos' routes have the same handler with and without their prefix. */
    static String nameOf(WebRoutes.Route route) {
        return route.method() + " " + route.template().replaceFirst("^/nacos/", "/");
    }

    Set<String> operations() {
        Set<String> all = new TreeSet<>();
        routes.all().forEach(route -> all.add(nameOf(route)));
        gateway.keySet().forEach(path -> all.add("POST " + path));
        server.rpcs().all().forEach(rpc -> all.add("grpc " + rpc.name()));
        zooKeeperOpCodes.keySet().forEach(name -> all.add("zk " + name));
        return all;
    }

    @Override
    public void close() {
        server.close();
    }
}
