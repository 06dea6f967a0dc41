package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ZooKeeperClients.TIMEOUT_MILLIS;
import static io.fairlead.chaos.real.workload.ZooKeeperClients.completeFromResultCode;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Runs ZooKeeper client sessions that move between members. Each session owns an ephemeral node, and writes and watches
 * a shared node. ZooKeeper's guarantees are checked as responses arrive.
 */
final class ZnodeWorkload implements Workload {
    private static final String SHARED = "/shared";

    /** The number of rounds after which a client abandons its session without closing it, and starts a new one. */
    private static final int ROUNDS = 100;

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Set<Integer> versions = ConcurrentHashMap.newKeySet();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicLong checkedEphemeralNodes = new AtomicLong();

    /** The send time of each session's last successful request, by the name of its ephemeral node. */
    private final Map<String, Long> lastSuccessNanos = new ConcurrentHashMap<>();

    @Override
    public void configureMembers(Cluster cluster) {
        var unused = ZooKeeperClients.enableZooKeeperPorts(cluster);
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            Client client = new Client(session);
            for (int round = 0; round < ROUNDS && client.zk.getState().isAlive() && session.isRunning(); round++) {
                client.readWriteAndCheckOnce();
            }
            client.zk.getTestable().injectSessionExpiration();
        }
    }

    private void recordViolationUnless(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    private final class Client {
        private final ClientSession session;
        private final ZooKeeper zk;
        private final String name = "of-" + UUID.randomUUID();
        private boolean hasEphemeralNode;

        /**
         * The node version at which the pending watch was set, or -1. This field and the next are confined to the
         * client's event thread.
         */
        private int watchedVersion = -1;

        private int newestVersion;

        Client(ClientSession session) throws IOException {
            this.session = session;
            zk = ZooKeeperClients.connect(
                    session, event -> watchedVersion = SHARED.equals(event.getPath()) ? -1 : watchedVersion);
        }

        private <T> Optional<T> callAndRecord(String operation, Consumer<CompletableFuture<T>> send)
                throws IOException, InterruptedException {
            AtomicLong sentAt = new AtomicLong();
            Optional<T> result = session.callAndRecord(
                    Map.of("f", operation),
                    () -> {
                        CompletableFuture<T> response = new CompletableFuture<>();
                        sentAt.set(System.nanoTime());
                        send.accept(response);
                        return response;
                    },
                    any -> Map.of());
            if (result.isPresent() && hasEphemeralNode) {
                lastSuccessNanos.put(name, sentAt.get());
            }
            return result;
        }

        private boolean createZnode(String path, CreateMode mode) throws IOException, InterruptedException {
            return callAndRecord(
                            "create",
                            response -> zk.create(
                                    path,
                                    new byte[0],
                                    Ids.OPEN_ACL_UNSAFE,
                                    mode,
                                    (code, same, context, createdPath) -> completeFromResultCode(response, code, true),
                                    null))
                    .isPresent();
        }

        void readWriteAndCheckOnce() throws IOException, InterruptedException {
            hasEphemeralNode = hasEphemeralNode
                    || (createZnode(SHARED, CreateMode.PERSISTENT)
                            && createZnode(SHARED + "/" + name, CreateMode.EPHEMERAL));
            callAndRecord(
                    "read",
                    response -> zk.getData(
                            SHARED,
                            true,
                            (code, path, context, data, stat) -> {
                                if (code == 0) {
                                    recordViolationUnless(
                                            watchedVersion < 0 || watchedVersion == stat.getVersion(),
                                            "a change was read before its watch had fired");
                                    recordViolationUnless(
                                            stat.getVersion() >= newestVersion,
                                            "a session read an older version than before");
                                    newestVersion = stat.getVersion();
                                    watchedVersion = newestVersion;
                                }
                                completeFromResultCode(response, code, true);
                            },
                            null));
            Map<String, Long> alive = Map.copyOf(lastSuccessNanos);
            if (writeSharedNodeAndCheckVersion()) { // After its own write, this session sees all earlier changes.
                listEphemeralNodes()
                        .ifPresent(listed -> alive.forEach((other, at) -> {
                            // A client assumes that its session is valid for two thirds of the timeout after a
                            // successful request.
                            if (System.nanoTime() - at <= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS) * 2 / 3) {
                                checkedEphemeralNodes.incrementAndGet();
                                recordViolationUnless(
                                        listed.contains(other),
                                        "an ephemeral node was deleted while its session was valid");
                            }
                        }));
            }
        }

        boolean writeSharedNodeAndCheckVersion() throws IOException, InterruptedException {
            int before = acknowledged.get();
            Optional<Stat> written = callAndRecord(
                    "write",
                    response -> zk.setData(
                            SHARED,
                            new byte[0],
                            -1,
                            (code, path, context, stat) -> completeFromResultCode(response, code, stat),
                            null));
            written.ifPresent(stat -> {
                recordViolationUnless(
                        stat.getVersion() > before && versions.add(stat.getVersion()), "an acknowledged write is lost");
                acknowledged.accumulateAndGet(stat.getVersion(), Math::max);
            });
            return written.isPresent();
        }

        Optional<List<String>> listEphemeralNodes() throws IOException, InterruptedException {
            return callAndRecord(
                    "list",
                    response -> zk.getChildren(
                            SHARED,
                            false,
                            (code, path, context, names) -> completeFromResultCode(response, code, names),
                            null));
        }
    }

    @Override
    public void readFinalState(ClientSession session) throws Exception {
        Condition allAreGone = () -> {
            Client last = new Client(session);
            try {
                return last.createZnode(SHARED, CreateMode.PERSISTENT)
                        && last.writeSharedNodeAndCheckVersion()
                        && last.listEphemeralNodes().filter(List::isEmpty).isPresent();
            } finally {
                last.zk.close();
            }
        };
        recordViolationUnless(allAreGone.awaitTrue(Duration.ofMinutes(1)), "an ephemeral node outlives its session");
    }

    @Override
    public String checkedPropertyName() {
        return "ZooKeeper ordering and session guarantees";
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) {
        return violations.isEmpty()
                ? new Verdict.Linearizable(versions.size())
                : new Verdict.NotLinearizable(String.join("; ", new TreeSet<>(violations)));
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "write", "list");
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = Workload.super.judgedCases(recorder);
        cases.put("ephemeral nodes of valid sessions", checkedEphemeralNodes.get());
        return cases;
    }
}
