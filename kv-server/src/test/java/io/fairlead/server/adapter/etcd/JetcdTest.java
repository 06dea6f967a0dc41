package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.fairlead.server.ProcessCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests jetcd's watches, leases, locks and elections against three member processes, while members are killed. */
@Tag("extended")
class JetcdTest {
    private static final int TTL_SECONDS = 5;

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;
    private Client client;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.startAll();
    }

    @BeforeEach
    void connect() throws Exception {
        cluster.restartKilled();
        client = cluster.newClient();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void leased_key_survives_a_failover_and_is_deleted_when_renewals_stop() throws Exception {
        Queue<String> seen = watchPrefix("services/");
        AtomicInteger renewals = new AtomicInteger();
        Client service = cluster.newClient();
        long lease = callWithRetries(() -> service.getLeaseClient().grant(TTL_SECONDS))
                .getID();
        service.getLeaseClient()
                .keepAlive(lease, Observers.observer((LeaseKeepAliveResponse renewed) -> renewals.incrementAndGet()));
        callWithRetries(() -> service.getKVClient()
                .put(
                        bytes("services/greeter"),
                        bytes("10.0.0.7:80"),
                        PutOption.builder().withLeaseId(lease).build()));
        await("the service is found").until(() -> seen.contains("PUT services/greeter 10.0.0.7:80"));

        cluster.kill(cluster.findLeader());
        // jetcd renews three times per TTL, so seven renewals span two TTLs.
        int before = renewals.get();
        await("the service renews at the new leader").until(() -> renewals.get() >= before + 7);
        assertThat(seen).hasSize(1);

        service.close();
        await("the service is gone").until(() -> seen.contains("DELETE services/greeter 10.0.0.7:80"));
        assertThat(seen).hasSize(2);
    }

    @Test
    void revision_acknowledged_by_one_member_is_readable_on_all_members() throws Exception {
        try (Client first = cluster.newClient(0);
                Client second = cluster.newClient(1);
                Client third = cluster.newClient(2)) {
            for (int i = 0; i < 100; i++) {
                ByteSequence value = bytes("v" + i);
                GetOption atRevision = GetOption.builder()
                        .withRevision(first.getKVClient()
                                .put(bytes("told"), value)
                                .get(10, TimeUnit.SECONDS)
                                .getHeader()
                                .getRevision())
                        .withSerializable(true)
                        .build();
                for (Client other : List.of(second, third)) {
                    List<KeyValue> found = other.getKVClient()
                            .get(bytes("told"), atRevision)
                            .get(10, TimeUnit.SECONDS)
                            .getKvs();
                    assertThat(found).extracting(KeyValue::getValue).containsExactly(value);
                }
            }
        }
    }

    @Test
    void watcher_sees_every_write_once_and_in_order_while_members_die_and_return() throws Exception {
        Queue<String> seen = watchPrefix("n/");
        List<String> written = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            int victim = round == 1 ? (cluster.findLeader() + 1) % 3 : cluster.findLeader();
            writeKeys(written, 100);
            cluster.kill(victim);
            writeKeys(written, 100);
            cluster.start(victim);
            cluster.awaitServing(victim);
        }

        await("all writes are seen").until(() -> seen.size() >= written.size());

        assertThat(List.copyOf(seen)).isEqualTo(written);
    }

    @Test
    void lock_stays_exclusive_during_a_failover() throws Exception {
        int rounds = 30;
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger entered = new AtomicInteger();
        ExecutorService workers = Executors.newFixedThreadPool(3);
        List<Future<?>> results = new ArrayList<>();
        for (int worker = 0; worker < 3; worker++) {
            results.add(workers.submit(() -> {
                try (Client workerClient = cluster.newClient()) {
                    long lease = callWithRetries(
                                    () -> workerClient.getLeaseClient().grant(60))
                            .getID();
                    for (int round = 0; round < rounds; round++) {
                        ByteSequence held = callWithRetries(
                                        () -> workerClient.getLockClient().lock(bytes("lock"), lease))
                                .getKey();
                        assertThat(holders.incrementAndGet())
                                .as("holders of the lock")
                                .isOne();
                        entered.incrementAndGet();
                        holders.decrementAndGet();
                        callWithRetries(() -> workerClient.getLockClient().unlock(held));
                    }
                }
                return null;
            }));
        }
        await("the lock is in use").until(() -> entered.get() > 10);

        cluster.kill(cluster.findLeader());

        for (Future<?> result : results) {
            result.get(90, TimeUnit.SECONDS);
        }
        workers.shutdown();
        assertThat(entered).hasValue(3 * rounds);
    }

    @Test
    void next_candidate_wins_when_the_election_holder_and_the_raft_leader_both_die() throws Exception {
        Queue<String> observed = new ConcurrentLinkedQueue<>();
        client.getElectionClient().observe(bytes("boss"), new Election.Listener() {
            @Override
            public void onNext(LeaderResponse leader) {
                observed.add(toUtf8String(leader.getKv().getValue()));
            }

            @Override
            public void onError(Throwable error) {
                observed.add(error.toString());
            }

            @Override
            public void onCompleted() {
                observed.add("completed");
            }
        });
        Client first = cluster.newClient();
        long firstLease =
                callWithRetries(() -> first.getLeaseClient().grant(TTL_SECONDS)).getID();
        callWithRetries(() -> first.getElectionClient().campaign(bytes("boss"), firstLease, bytes("first")));
        await("the first is observed").until(() -> observed.contains("first"));
        long secondLease =
                callWithRetries(() -> client.getLeaseClient().grant(60)).getID();
        CompletableFuture<CampaignResponse> second =
                client.getElectionClient().campaign(bytes("boss"), secondLease, bytes("second"));

        first.close();
        cluster.kill(cluster.findLeader());

        try {
            second.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            // The call was waiting on the killed member, so retry it.
            callWithRetries(() -> client.getElectionClient().campaign(bytes("boss"), secondLease, bytes("second")));
        }
        KeyValue leader = callWithRetries(() -> client.getElectionClient().leader(bytes("boss")))
                .getKv();
        assertThat(toUtf8String(leader.getValue())).isEqualTo("second");
    }

    /** Watches a prefix, and returns the queue that receives a description of each event. */
    private Queue<String> watchPrefix(String prefix) throws Exception {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> created = new CompletableFuture<>();
        client.getWatchClient()
                .watch(
                        bytes(prefix),
                        WatchOption.builder()
                                .isPrefix(true)
                                .withPrevKV(true)
                                .withCreateNotify(true)
                                .build(),
                        response -> {
                            created.complete(null);
                            for (WatchEvent event : response.getEvents()) {
                                boolean put = event.getEventType() == WatchEvent.EventType.PUT;
                                seen.add(event.getEventType() + " "
                                        + toUtf8String(event.getKeyValue().getKey()) + " "
                                        + toUtf8String((put ? event.getKeyValue() : event.getPrevKV()).getValue()));
                            }
                        },
                        error -> {}); // jetcd reconnects the watcher after a connection error.
        created.get(30, TimeUnit.SECONDS);
        return seen;
    }

    /** Creates more keys. Each write is conditional, so it takes effect only once even if it is retried. */
    private void writeKeys(List<String> written, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            ByteSequence key = bytes("n/" + written.size());
            callWithRetries(() -> client.getKVClient()
                    .txn()
                    .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
                    .Then(Op.put(key, bytes("v"), PutOption.DEFAULT))
                    .commit());
            written.add("PUT " + toUtf8String(key) + " v");
        }
    }

    /** Retries a request until it succeeds. The request must be safe to repeat. */
    private static <T> T callWithRetries(Callable<CompletableFuture<T>> request) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            try {
                return request.call().get(10, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    private static ConditionFactory await(String description) {
        return Awaitility.await(description).atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    private static String toUtf8String(ByteSequence bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
