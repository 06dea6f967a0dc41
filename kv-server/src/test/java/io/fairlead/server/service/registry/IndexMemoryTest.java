package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryLimits;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a member whose memory for the registry index is exhausted, and malformed instance records. */
@KvCluster
class IndexMemoryTest {
    private static final String PREFIX = InstanceKey.KEY_PREFIX + "public/DEFAULT_GROUP/";

    private Replica replica;
    private HttpTester http;
    private IndexAllowance.Index ballast;

    @BeforeEach
    void addMemoryBallastIndex(EmbeddedKv kv) {
        replica = kv.members().get(0).server().replica();
        http = AdapterSupport.httpClientFor(kv.members().get(0));
        ballast = replica.indexes()
                .add("ballast", "ballast/", replica.indexes().indexes().get(0).estimator());
    }

    @AfterEach
    void removeBallastAndInstances() {
        ballast.tryHold(0);
        writeSingleOpTxn(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(ByteString.copyFrom(InstanceKey.all().from()))
                                .setRangeEnd(
                                        ByteString.copyFrom(InstanceKey.all().to())))
                        .build())
                .join();
        // The ZooKeeper tree keeps the empty nodes of the services for another 30 s.
        eventually(() -> assertThat(replica.indexes().neededBytes()).isLessThan(20_000));
    }

    private CompletableFuture<KvResult> writeSingleOpTxn(RequestOp op) {
        return replica.write(
                        Caller.SERVER,
                        KvCommand.Kind.TXN,
                        TxnRequest.newBuilder().addSuccess(op).build())
                .toCompletableFuture();
    }

    private CompletableFuture<KvResult> putRawInstanceRecord(String path, String value) {
        return writeSingleOpTxn(StoreOps.put(PREFIX + path, ByteString.copyFromUtf8(value.replace('\'', '"')), 0));
    }

    private CompletableFuture<KvResult> putInstance(String service, String id, int metadataBytes) {
        return putRawInstanceRecord(
                service + "/" + id,
                "{'service':'%s','id':'%s','host':'%s','metadata':{'a':'%s'},'change':{}}"
                        .formatted(service, id, id, "x".repeat(metadataBytes)));
    }

    private List<String> fetchInstanceHosts(String service) {
        return AdapterSupport.fetchInstanceHosts(http, service);
    }

    private void reserveAllMemoryExcept(long bytes, long capacity) {
        assertThat(ballast.tryHold(capacity - replica.indexes().neededBytes() - bytes))
                .isTrue();
    }

    @Test
    void full_index_rejects_growth_but_accepts_updates_and_deletes() {
        putInstance("full", "a", 10_000).join();
        eventually(() -> assertThat(fetchInstanceHosts("full")).containsExactly("a"));
        reserveAllMemoryExcept(0, replica.indexes().allowedBytes());

        assertThatThrownBy(putInstance("full", "b", 0)::join).hasMessageContainingAll("index_memory_bytes", "-Xmx");
        assertThatThrownBy(putInstance("full", "a", 20_000)::join).hasMessageContaining("index_memory_bytes");
        assertThat(putInstance("full", "a", 10_100).join().isError()).isFalse();
        assertThat(putInstance("full", "a", 10).join().isError()).isFalse();
        assertThat(writeSingleOpTxn(StoreOps.delete(PREFIX + "full/a")).join().isError())
                .isFalse();
    }

    @Test
    void write_burst_does_not_exceed_the_index_memory_limit() {
        reserveAllMemoryExcept(200_000, replica.indexes().allowedBytes());

        List<CompletableFuture<Boolean>> burst = IntStream.range(0, 100)
                .mapToObj(i -> putInstance("burst", "i" + i, 10_000).handle((result, failure) -> failure == null))
                .toList();

        long accepted = burst.stream().filter(CompletableFuture::join).count();
        assertThat(accepted).isBetween(1L, 20L);
        eventually(() -> assertThat(fetchInstanceHosts("burst")).hasSize((int) accepted));
    }

    @Test
    @Tag("extended")
    void registry_that_does_not_fit_is_dropped_and_loaded_again_after_deletions() {
        putInstance("dropped", "a", 100_000).join();
        putInstance("dropped", "b", 10).join();
        eventually(() -> assertThat(fetchInstanceHosts("dropped")).hasSize(2));
        reserveAllMemoryExcept(50_000, replica.indexes().ceilingBytes());
        ManualWorker worker = new ManualWorker();
        RegistryCache cache = new RegistryCache(
                replica,
                Clock.systemUTC(),
                worker,
                new SelfPreservation(RegistryRules.DEFAULTS, worker, lease -> null));

        eventually(() -> assertThat(cache.isDropped()).isTrue());
        assertThatThrownBy(cache.awaitRevision(1).toCompletableFuture()::join)
                .hasMessageContainingAll("loaded_index_bytes", "-Xmx", InstanceKey.KEY_PREFIX);

        writeSingleOpTxn(StoreOps.delete(PREFIX + "dropped/a")).join();

        eventually(() -> {
            cache.tick();
            assertThat(cache.snapshot()).isNotNull();
        });
        assertThat(Objects.requireNonNull(cache.snapshot()).instances(ServiceKey.of("dropped")))
                .hasSize(1);
    }

    @Test
    void instance_overwritten_with_garbage_is_removed_without_affecting_others() {
        long from = putInstance("garbage", "a", 0).join().revision();
        putInstance("garbage", "b", 0).join();
        long malformed = MalformedRecords.count();

        putRawInstanceRecord("GARBAGE/b", "another spelling of a key").join();
        putRawInstanceRecord("garbage/a", "{'host':").join();

        eventually(() -> assertThat(fetchInstanceHosts("garbage")).containsExactly("b"));
        assertThat(MalformedRecords.count()).isGreaterThanOrEqualTo(malformed + 2);
        assertThat(readEventHistory("garbage", from))
                .map(event -> event.kind() + " " + event.reason())
                .containsExactly("REGISTERED ", "REGISTERED ", "LEFT overwritten by a malformed record");
    }

    @Test
    @Tag("extended")
    void event_history_returns_the_newest_events_that_fit() {
        long from = replica.revision() + 1;
        IntStream.range(0, 60)
                .forEach(i -> putInstance("history", "a", 100_000 + i).join());

        List<RegistryEvent> events = readEventHistory("history", from);

        assertThat(events).hasSizeBetween(30, 50);
        assertThat(events.get(events.size() - 1)
                        .instance()
                        .instance()
                        .metadata()
                        .get("a"))
                .hasSize(100_059);
    }

    private List<RegistryEvent> readEventHistory(String service, long from) {
        return replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LOCAL,
                        Replica.Length.SHORT,
                        store -> InstanceLoader.readEvents(
                                store,
                                InstanceKey.ofService("public", "DEFAULT_GROUP", service),
                                Rights.ALL,
                                from,
                                1000))
                .toCompletableFuture()
                .join();
    }

    private static long indexLimitRejectionCount() {
        return MemoryLimits.GROUP.limits().stream()
                .filter(limit -> limit.name().equals("loaded_index_bytes"))
                .mapToLong(Limit::timesExceeded)
                .sum();
    }

    @Test
    @Tag("extended")
    void registry_that_outgrows_the_heap_while_running_is_dropped_and_reported() {
        putInstance("running", "a", 10_000).join();
        eventually(() -> assertThat(fetchInstanceHosts("running")).containsExactly("a"));
        long before = indexLimitRejectionCount();

        IndexAllowance.Index registry = replica.indexes().indexes().stream()
                .filter(index -> index.prefix().toStringUtf8().equals(InstanceKey.KEY_PREFIX))
                .findFirst()
                .orElseThrow();
        // Understating the registry's size lets the write through, as if a member with a larger heap had accepted it.
        registry.tryHold(0);
        ballast.tryHold(replica.indexes().ceilingBytes() - replica.indexes().neededBytes() - 5_000);
        putInstance("running", "a", 9_000).join();

        eventually(() -> assertThat(registry.isDropped()).isTrue());
        HttpTester.HttpResult ready = http.send("GET", "/readyz?verbose");
        assertThat(ready.status()).isEqualTo(200);
        assertThat(ready.body()).contains("[!]loaded_index warning: the service registry needs", "-Xmx");
        assertThat(indexLimitRejectionCount()).isEqualTo(before);
        assertThat(http.send("GET", "/registry/v1/services").body()).contains("loaded_index_bytes");
        assertThat(indexLimitRejectionCount()).isEqualTo(before + 1);

        ballast.tryHold(0);
        eventually(() ->
                assertThat(http.send("GET", "/registry/v1/services").body()).contains("running"));
    }

    @Test
    @Tag("extended")
    void slow_reader_of_a_streamed_list_is_charged_for_the_instances_that_it_keeps_alive(EmbeddedKv kv)
            throws IOException {
        IntStream.range(0, 200)
                .forEach(i -> putInstance("slow", "i" + i, 100_000).join());
        MemoryBudget memory = replica.memory();
        // Without memory for a cached response, the list is streamed from the snapshot.
        try (MemoryBudget.Account others = memory.open(MemoryBudget.Use.RESPONSES);
                Socket socket = new Socket()) {
            others.charge(memory.maxBytes() - (1 << 20));
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    kv.members().get(0).endpoint().getPort()));
            ByteString.copyFromUtf8("GET /registry/v1/services/slow?consistent HTTP/1.1\r\nHost: localhost\r\n\r\n")
                    .writeTo(socket.getOutputStream());
            assertThat(socket.getInputStream().readNBytes(200)).asString(UTF_8).contains("chunked");
            others.release(others.bytes());
            assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isLessThan(2 << 20);

            removeBallastAndInstances();

            eventually(
                    () -> assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isGreaterThan(200 * 100_000));
        }
        eventually(() -> assertThat(memory.bytes(MemoryBudget.Use.RESPONSES)).isZero());
    }
}
