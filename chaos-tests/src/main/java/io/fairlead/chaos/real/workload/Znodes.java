package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ZooKeeperClients.TIMEOUT_MILLIS;
import static io.fairlead.chaos.real.workload.ZooKeeperClients.complete;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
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
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Sessions of ZooKeeper's own client, which move between members. Each has an ephemeral node, and writes and watches one that all
 * share. What ZooKeeper promises is checked as it is seen.
 */
final class Znodes implements Workload {
    private static final String SHARED = "/shared";

    /** Then a client falls silent without a word, and begins another session. */
    private static final int ROUNDS = 100;

    private final Queue<String> broken = new ConcurrentLinkedQueue<>();
    private final Set<Integer> versions = ConcurrentHashMap.newKeySet();
    private final AtomicInteger acknowledged = new AtomicInteger();

    /** By the name of its ephemeral node, when a session last asked something that was answered. */
    private final Map<String, Long> heardAt = new ConcurrentHashMap<>();

    @Override
    public void arrange(Cluster cluster) {
        var unused = ZooKeeperClients.servers(cluster);
    }

    @Override
    public void work(Session session) throws Exception {
        while (session.goesOn()) {
            Client client = new Client(session);
            for (int round = 0; round < ROUNDS && client.zk.getState().isAlive() && session.goesOn(); round++) {
                client.round();
            }
            client.zk.getTestable().injectSessionExpiration();
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }

    private final class Client {
        private final Session session;
        private final ZooKeeper zk;
        private final String name = "of-" + UUID.randomUUID();
        private boolean isKnown;

        /** The version at which a watch was set that has not fired; and the newest one seen. Owned by the client's thread for events. */
        private int watched = -1;

        private int seen;

        Client(Session session) throws IOException {
            this.session = session;
            zk = ZooKeeperClients.connect(session, event -> watched = SHARED.equals(event.getPath()) ? -1 : watched);
        }

        private <T> Optional<T> call(String what, Consumer<CompletableFuture<T>> send)
                throws IOException, InterruptedException {
            long askedAt = System.nanoTime();
            Optional<T> got = session.call(
                    Map.of("f", what),
                    () -> {
                        CompletableFuture<T> answer = new CompletableFuture<>();
                        send.accept(answer);
                        return answer;
                    },
                    any -> Map.of());
            if (got.isPresent() && isKnown) {
                heardAt.put(name, askedAt);
            }
            return got;
        }

        private boolean create(String path, CreateMode mode) throws IOException, InterruptedException {
            return call(
                            "create",
                            answer -> zk.create(
                                    path,
                                    new byte[0],
                                    Ids.OPEN_ACL_UNSAFE,
                                    mode,
                                    (code, same, context, made) -> complete(answer, code, true),
                                    null))
                    .isPresent();
        }

        void round() throws IOException, InterruptedException {
            isKnown = isKnown
                    || (create(SHARED, CreateMode.PERSISTENT) && create(SHARED + "/" + name, CreateMode.EPHEMERAL));
            call(
                    "read",
                    answer -> zk.getData(
                            SHARED,
                            true,
                            (code, path, context, data, stat) -> {
                                if (code == 0) {
                                    require(
                                            watched < 0 || watched == stat.getVersion(),
                                            "a change was read before its watch had fired");
                                    require(stat.getVersion() >= seen, "a session has seen time go back");
                                    seen = stat.getVersion();
                                    watched = seen;
                                }
                                complete(answer, code, true);
                            },
                            null));
            Map<String, Long> alive = Map.copyOf(heardAt);
            if (write()) { // Behind it this session sees all that was before.
                owners().ifPresent(there -> alive.forEach((other, at) ->
                        // For so long behind an answer a client believes in its session.
                        require(
                                there.contains(other)
                                        || System.nanoTime() - at
                                                > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS) * 2 / 3,
                                "an ephemeral node is gone while its client believes in it")));
            }
        }

        boolean write() throws IOException, InterruptedException {
            int before = acknowledged.get();
            Optional<Stat> written = call(
                    "write",
                    answer -> zk.setData(
                            SHARED,
                            new byte[0],
                            -1,
                            (code, path, context, stat) -> complete(answer, code, stat),
                            null));
            written.ifPresent(stat -> {
                require(stat.getVersion() > before && versions.add(stat.getVersion()), "an acknowledged write is lost");
                acknowledged.accumulateAndGet(stat.getVersion(), Math::max);
            });
            return written.isPresent();
        }

        Optional<List<String>> owners() throws IOException, InterruptedException {
            return call(
                    "list",
                    answer -> zk.getChildren(
                            SHARED, false, (code, path, context, names) -> complete(answer, code, names), null));
        }
    }

    @Override
    public void finish(Session session) throws Exception {
        Condition allAreGone = () -> {
            Client last = new Client(session);
            try {
                return last.create(SHARED, CreateMode.PERSISTENT)
                        && last.write()
                        && last.owners().filter(List::isEmpty).isPresent();
            } finally {
                last.zk.close();
            }
        };
        require(allAreGone.holdsWithin(Duration.ofMinutes(1)), "an ephemeral node outlives its session");
    }

    @Override
    public Verdict judge(Journal journal) {
        return broken.isEmpty()
                ? new Verdict.Linearizable(versions.size())
                : new Verdict.NotLinearizable(String.join("; ", new TreeSet<>(broken)));
    }
}
