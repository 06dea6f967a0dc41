package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;

/**
 * The work of a large fleet in a short time: deployments under new service names, flapping instances, short-lived
 * instances of every protocol, publications and znode writes. No request may fail, so it runs without faults. The
 * members' {@link Resources} must stop growing.
 */
final class Churn implements Workload {
    private static final int INSTANCES_PER_SERVICE = 200;
    private static final int DOCUMENTS_PER_CLIENT = 20;
    private static final int VALUE_BYTES = 24 << 10;
    private static final int ROUNDS_PER_ZOOKEEPER_SESSION = 100;
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);

    private final List<Lifetimes> protocols = List.of(
            new NativeRegistrations(), new Registrations(), new NacosRegistrations(), new ConsulRegistrations());
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final Resources resources = new Resources();

    @Override
    public void arrange(Cluster cluster) {
        var unused = ZooKeeperClients.servers(cluster);
    }

    /** Adds one client, which only samples resource usage. */
    @Override
    public int clients(int requested) {
        return requested + 1;
    }

    @Override
    public void work(Session session) throws Exception {
        if (session.number() == 0) {
            while (session.goesOnAfter(SAMPLE_INTERVAL)) {
                resources.sample(session.cluster());
            }
            return;
        }
        Deque<String> deployed = new ArrayDeque<>();
        long round = 0;
        while (session.goesOn()) {
            ZooKeeper zooKeeper = ZooKeeperClients.connect(session, event -> {});
            try {
                String node = "/churn" + ids.incrementAndGet();
                call(
                        session,
                        "create znode",
                        () -> ZooKeeperClients.create(zooKeeper, node, new byte[0], CreateMode.EPHEMERAL));
                for (int i = 0; i < ROUNDS_PER_ZOOKEEPER_SESSION && session.goesOn(); i++) {
                    deploy(session, deployed, round++);
                    live(session, protocols.get(i % protocols.size()));
                    String name =
                            "c" + session.number() + "-" + session.random().nextInt(DOCUMENTS_PER_CLIENT);
                    call(
                            session,
                            "publish",
                            () -> send(session, "PUT", "/config/v1/documents/" + name, value(session)));
                    call(session, "write znode", () -> write(zooKeeper, node, value(session)));
                }
            } finally {
                zooKeeper.close();
            }
        }
    }

    /**
     * Registers an instance of the current service version, toggles its status, and deregisters the oldest instance.
     */
    private static void deploy(Session session, Deque<String> deployed, long round) throws Exception {
        String path = "/registry/v1/services/app" + session.number() + "-v" + round / INSTANCES_PER_SERVICE
                + "/instances/i" + round;
        for (String status : List.of("UP", "DOWN", "UP")) {
            String instance = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":3600,\"status\":\"" + status
                    + "\",\"metadata\":{\"build\":\"" + round + "\"}}";
            call(session, "register", () -> send(session, "PUT", path, instance));
        }
        deployed.add(path);
        if (deployed.size() > INSTANCES_PER_SERVICE) {
            String oldest = deployed.remove();
            call(session, "deregister", () -> send(session, "DELETE", oldest, ""));
        }
    }

    private void live(Session session, Lifetimes protocol) throws Exception {
        long id = ids.incrementAndGet();
        call(session, "register", () -> protocol.begin(session, id).thenApply(done -> true));
        call(session, "heartbeat", () -> protocol.renew(session, id));
        call(session, "deregister", () -> protocol.end(session, id).thenApply(done -> true));
    }

    private static void call(Session session, String name, Supplier<CompletableFuture<Boolean>> request)
            throws Exception {
        if (session.goesOn()) {
            session.call(Map.of("f", name), request, done -> Map.of());
        }
    }

    private static CompletableFuture<Boolean> send(Session session, String method, String path, String body) {
        return Http.send(session, method, path, body).thenApply(Http::body).thenApply(any -> true);
    }

    private static CompletableFuture<Boolean> write(ZooKeeper zooKeeper, String node, String value) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        zooKeeper.setData(
                node,
                value.getBytes(StandardCharsets.UTF_8),
                -1,
                (code, path, context, stat) -> ZooKeeperClients.complete(done, code, true),
                null);
        return done;
    }

    /** Returns random text, so that the stored size does not depend on compression. */
    private String value(Session session) {
        byte[] bytes = new byte[VALUE_BYTES];
        session.random().nextBytes(bytes);
        String text = Base64.getEncoder().encodeToString(bytes);
        writtenBytes.addAndGet(text.length());
        return text;
    }

    @Override
    public List<String> figures() {
        List<String> lines = new ArrayList<>(resources.figures());
        lines.add("documents and znodes written: " + (writtenBytes.get() >> 20) + " MiB");
        return lines;
    }

    @Override
    public String checkName() {
        return "no request fails and resource usage is stable";
    }

    @Override
    public Verdict judge(Journal journal) {
        return journal.failures() > 0
                ? new Verdict.NotLinearizable(
                        journal.failures() + " requests failed; the last: " + journal.lastFailure())
                : resources.judge();
    }
}
