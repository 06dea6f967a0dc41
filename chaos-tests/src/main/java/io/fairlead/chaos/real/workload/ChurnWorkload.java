package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.TimedCheck;
import io.fairlead.chaos.real.Workload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;

/**
 * Generates the load of a large fleet in a short time: deployments under new service names, flapping instances,
 * short-lived instances of every protocol, configuration updates and znode writes. No request may fail, so the workload
 * runs without faults. The resource usage that {@link ResourceMonitor} samples must stop growing.
 */
final class ChurnWorkload implements Workload {
    private static final int INSTANCES_PER_SERVICE = 200;
    private static final int DOCUMENTS_PER_CLIENT = 20;
    private static final int VALUE_BYTES = 24 << 10;
    private static final int ROUNDS_PER_ZOOKEEPER_SESSION = 100;

    private final List<TtlWorkload> protocols = List.of(
            new NativeRegistrationWorkload(),
            new EurekaRegistrationWorkload(),
            new NacosRegistrationWorkload(),
            new ConsulRegistrationWorkload());
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final ResourceMonitor resources = new ResourceMonitor();

    @Override
    public void configureMembers(Cluster cluster) {
        var unused = ZooKeeperClients.enableZooKeeperPorts(cluster);
    }

    /** Adds one client, which only samples resource usage. */
    @Override
    public int observerCount() {
        return 1;
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        if (session.clientIndex() == session.clientCount()) {
            sampleResources(session);
            return;
        }
        Deque<String> deployed = new ArrayDeque<>();
        long round = 0;
        while (session.isRunning()) {
            ZooKeeper zooKeeper = ZooKeeperClients.connect(session, event -> {});
            try {
                String node = "/churn" + ids.incrementAndGet();
                callWhenDue(
                        session,
                        "create znode",
                        () -> ZooKeeperClients.createZnodeIfAbsent(zooKeeper, node, new byte[0], CreateMode.EPHEMERAL));
                for (int i = 0; i < ROUNDS_PER_ZOOKEEPER_SESSION && session.isRunning(); i++) {
                    deployInstance(session, deployed, round++);
                    runInstanceLifecycle(session, protocols.get(i % protocols.size()));
                    String name =
                            "c" + session.clientIndex() + "-" + session.random().nextInt(DOCUMENTS_PER_CLIENT);
                    callWhenDue(
                            session,
                            "publish",
                            () -> sendHttpExpectingSuccess(
                                    session, "PUT", "/config/v1/documents/" + name, randomValue(session)));
                    callWhenDue(session, "write znode", () -> writeZnode(zooKeeper, node, randomValue(session)));
                }
            } finally {
                zooKeeper.close();
            }
        }
    }

    /** Samples on a fixed schedule, so that the number of samples does not depend on how long each takes. */
    private void sampleResources(ClientSession session) throws Exception {
        long due = System.nanoTime();
        while (session.isRunningAfter(Duration.ofNanos(due - System.nanoTime()))) {
            resources.sample(session.cluster());
            due += ResourceMonitor.SAMPLE_INTERVAL.toNanos();
        }
    }

    /**
     * Registers an instance of the current service version, toggles its status, and deregisters the oldest instance.
     */
    private static void deployInstance(ClientSession session, Deque<String> deployed, long round) throws Exception {
        String path = "/registry/v1/services/app" + session.clientIndex() + "-v" + round / INSTANCES_PER_SERVICE
                + "/instances/i" + round;
        for (String status : List.of("UP", "DOWN", "UP")) {
            String instance = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":3600,\"status\":\"" + status
                    + "\",\"metadata\":{\"build\":\"" + round + "\"}}";
            callWhenDue(session, "register", () -> sendHttpExpectingSuccess(session, "PUT", path, instance));
        }
        deployed.add(path);
        if (deployed.size() > INSTANCES_PER_SERVICE) {
            String oldest = deployed.remove();
            callWhenDue(session, "deregister", () -> sendHttpExpectingSuccess(session, "DELETE", oldest, ""));
        }
    }

    private void runInstanceLifecycle(ClientSession session, TtlWorkload protocol) throws Exception {
        long id = ids.incrementAndGet();
        callWhenDue(
                session, "register", () -> protocol.createWithTtl(session, id).thenApply(done -> true));
        callWhenDue(session, "heartbeat", () -> protocol.renew(session, id));
        callWhenDue(session, "deregister", () -> protocol.revoke(session, id).thenApply(done -> true));
    }

    private static void callWhenDue(ClientSession session, String name, Supplier<CompletableFuture<Boolean>> request)
            throws Exception {
        if (session.isRunning()) {
            session.callAndRecord(Map.of("f", name), request, done -> Map.of());
        }
    }

    private static CompletableFuture<Boolean> sendHttpExpectingSuccess(
            ClientSession session, String method, String path, String body) {
        return HttpCalls.send(session, method, path, body)
                .thenApply(HttpCalls::requireSuccessBody)
                .thenApply(any -> true);
    }

    private static CompletableFuture<Boolean> writeZnode(ZooKeeper zooKeeper, String node, String value) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        zooKeeper.setData(
                node,
                value.getBytes(StandardCharsets.UTF_8),
                -1,
                (code, path, context, stat) -> ZooKeeperClients.completeFromResultCode(done, code, true),
                null);
        return done;
    }

    /** Returns random text, so that the stored size does not depend on compression. */
    private String randomValue(ClientSession session) {
        byte[] bytes = new byte[VALUE_BYTES];
        session.random().nextBytes(bytes);
        String text = Base64.getEncoder().encodeToString(bytes);
        writtenBytes.addAndGet(text.length());
        return text;
    }

    @Override
    public List<String> measurements() {
        List<String> lines = new ArrayList<>(resources.measurements());
        lines.add("documents and znodes written: " + (writtenBytes.get() >> 20) + " MiB");
        return lines;
    }

    @Override
    public String checkedPropertyName() {
        return "no request fails and resource usage is stable";
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) {
        return recorder.failureCount() > 0
                ? new Verdict.NotLinearizable(recorder.failureCount() + " requests failed")
                : resources.checkUsageStoppedGrowing();
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("register", "heartbeat", "deregister", "publish", "write znode");
    }

    @Override
    public List<TimedCheck> timedChecks() {
        return List.of(new TimedCheck("resource usage stops growing", ResourceMonitor.MIN_DURATION));
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = Workload.super.judgedCases(recorder);
        cases.put("resource samples", resources.sampleCount());
        return cases;
    }
}
