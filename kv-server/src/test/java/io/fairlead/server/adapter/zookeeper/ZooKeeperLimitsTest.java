package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.LogEntries;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the ZooKeeper adapter handles clients that send too much, or that stop sending or reading. */
@KvCluster
class ZooKeeperLimitsTest {
    private static final int QUOTA_EXCEEDED = Reason.QUOTA_EXCEEDED.code();

    /** A minimal ZooKeeper client that sends raw frames. */
    private static final class Client implements AutoCloseable {
        private final Socket socket = new Socket();
        private final DataInputStream in;

        Client(EmbeddedKv kv) throws IOException {
            socket.setReceiveBufferSize(16 << 10);
            socket.setSoTimeout(60_000);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    URI.create("//" + firstMember(kv).zooKeeper()).getPort()));
            in = new DataInputStream(socket.getInputStream());
        }

        static Client connectWithSession(EmbeddedKv kv) throws IOException {
            Client client = new Client(kv);
            client.write(encodeFrame(out ->
                    out.writeInt(0).writeLong(0).writeInt(40_000).writeLong(0).writeInt(0)));
            client.readFrame();
            return client;
        }

        void write(ByteBuf bytes) throws IOException {
            socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
        }

        ByteBuf readFrame() throws IOException {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return Unpooled.wrappedBuffer(frame);
        }

        /** Returns the error code of the next reply. */
        int readErrorCode() throws IOException {
            return readFrame().getInt(Integer.BYTES + Long.BYTES);
        }

        int sendAndReadErrorCode(ByteBuf request) throws IOException {
            write(request);
            return readErrorCode();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static EmbeddedMember firstMember(EmbeddedKv kv) {
        return kv.members().get(0);
    }

    private static MemoryBudget memoryBudgetOf(EmbeddedKv kv) {
        return firstMember(kv).server().replica().memory();
    }

    private static ByteBuf encodeFrame(Consumer<ByteBuf> content) {
        ByteBuf out = Unpooled.buffer().writeInt(0);
        content.accept(out);
        return out.setInt(0, out.readableBytes() - Integer.BYTES);
    }

    private static ByteBuf encodeRequest(int code, String path, Consumer<ByteBuf> rest) {
        return encodeFrame(out -> {
            Jute.writeString(out.writeInt(1).writeInt(code), path);
            rest.accept(out);
        });
    }

    private static ByteBuf encodeCreateRequest(String path, int dataBytes) {
        return encodeRequest(OpCode.CREATE, path, out -> {
            Jute.writeString(
                    out.writeInt(dataBytes).writeZero(dataBytes).writeInt(1).writeInt(31), "world");
            Jute.writeString(out, "anyone");
            out.writeInt(0);
        });
    }

    private static ByteBuf encodeAddWatchRequest(String path) {
        return encodeRequest(OpCode.ADD_WATCH, path, out -> out.writeInt(0));
    }

    private static ByteBuf encodeSetWatchesRequest(String path) {
        return encodeFrame(out -> {
            Jute.writeString(
                    out.writeInt(-8)
                            .writeInt(OpCode.SET_WATCHES)
                            .writeLong(0)
                            .writeInt(0)
                            .writeInt(1),
                    path);
            out.writeInt(0);
        });
    }

    @Test
    void oversized_connect_request_is_rejected_by_its_length_prefix(EmbeddedKv kv) throws Exception {
        long before = ZooKeeperLimits.HANDSHAKE.timesExceeded();
        try (Client client = new Client(kv)) {
            client.write(Unpooled.buffer().writeInt(100_000));
            assertThat(client.in.read()).isEqualTo(-1);
        }
        assertThat(ZooKeeperLimits.HANDSHAKE.timesExceeded()).isGreaterThan(before);
    }

    @Test
    void long_and_deep_paths_are_refused_in_order_and_the_session_continues(EmbeddedKv kv) throws Exception {
        try (Client client = Client.connectWithSession(kv)) {
            client.write(Unpooled.wrappedBuffer(
                    encodeCreateRequest("/before", 0),
                    encodeCreateRequest("/" + "x".repeat(40_000), 0),
                    encodeAddWatchRequest("/a".repeat(300)),
                    encodeCreateRequest("/after", 0)));
            assertThat(new int[] {
                        client.readErrorCode(), client.readErrorCode(), client.readErrorCode(), client.readErrorCode()
                    })
                    .containsExactly(0, QUOTA_EXCEEDED, QUOTA_EXCEEDED, 0);
        }
    }

    @Test
    void multi_with_too_many_operations_is_refused(EmbeddedKv kv) throws Exception {
        try (Client client = Client.connectWithSession(kv)) {
            ByteBuf multi = encodeFrame(out -> {
                out.writeInt(1).writeInt(OpCode.MULTI);
                for (int i = 0; i <= ZooKeeperLimits.MULTI_OPS.max(); i++) {
                    Jute.writeString(Jute.writeMultiHeader(out, OpCode.CHECK), "/");
                    out.writeInt(-1);
                }
                Jute.writeMultiEnd(out);
            });
            assertThat(client.sendAndReadErrorCode(multi)).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    @Test
    void watches_are_charged_by_bytes_refused_without_memory_and_released(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memoryBudgetOf(kv);
        try (Client client = Client.connectWithSession(kv);
                MemoryBudget.Account others = memory.open(Use.SUBSCRIPTIONS)) {
            assertThat(client.sendAndReadErrorCode(encodeAddWatchRequest("/" + "w".repeat(30_000))))
                    .isZero();
            assertThat(memory.bytes(Use.SUBSCRIPTIONS)).isGreaterThan(30_000);
            others.charge(memory.maxBytes(Use.SUBSCRIPTIONS));
            assertThat(client.sendAndReadErrorCode(encodeAddWatchRequest("/more")))
                    .isEqualTo(QUOTA_EXCEEDED);
            assertThatThrownBy(() -> client.sendAndReadErrorCode(encodeSetWatchesRequest("/restored")))
                    .isInstanceOf(IOException.class);
        }
        eventually(() -> assertThat(memory.bytes(Use.SUBSCRIPTIONS)).isZero());
    }

    @Test
    void large_request_waits_for_memory_while_small_ones_are_served(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memoryBudgetOf(kv);
        long filled = memory.maxBytes(Use.REQUESTS) / 4 * 3;
        try (Client large = Client.connectWithSession(kv);
                Client small = Client.connectWithSession(kv)) {
            ByteBuf request = encodeCreateRequest("/waits", 100_000);
            try (MemoryBudget.Account others = memory.open(Use.REQUESTS)) {
                others.charge(filled);
                large.write(request.readSlice(30_000));
                eventually(() -> assertThat(memory.bytes(Use.REQUESTS)).isGreaterThan(filled));
                assertThat(small.sendAndReadErrorCode(encodeCreateRequest("/passes", 10)))
                        .isZero();
            }
            assertThat(large.sendAndReadErrorCode(request)).isZero();
        }
        eventually(() -> assertThat(memory.bytes(Use.REQUESTS)).isZero());
    }

    @Test
    @Tag("extended")
    void clients_that_stop_sending_or_reading_lose_only_their_own_connections(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memoryBudgetOf(kv);
        try (Client stalledSender = Client.connectWithSession(kv);
                Client stalledReader = Client.connectWithSession(kv);
                Client healthy = Client.connectWithSession(kv);
                MemoryBudget.Account others = memory.open(Use.RESPONSES)) {
            assertThat(healthy.sendAndReadErrorCode(encodeCreateRequest("/large", 1_000_000)))
                    .isZero();
            stalledSender.write(encodeCreateRequest("/unfinished", 1_000_000).readSlice(500_000));
            for (int i = 0; i < 50; i++) {
                stalledReader.write(encodeRequest(OpCode.GET_DATA, "/large", out -> out.writeBoolean(false)));
            }
            eventually(() -> assertThat(memory.bytes(Use.REQUESTS)).isGreaterThan(500_000));
            eventually(() -> assertThat(memory.bytes(Use.RESPONSES)).isGreaterThan(500_000));

            others.charge(memory.maxBytes());

            eventually(() -> {
                memory.reclaim();
                assertThat(memory.bytes(Use.REQUESTS)).isZero();
                assertThat(memory.bytes(Use.RESPONSES)).isEqualTo(others.bytes());
            });
            assertThat(stalledSender.in.read()).isEqualTo(-1);
            assertThat(healthy.sendAndReadErrorCode(encodeCreateRequest("/still", 10)))
                    .isZero();
        }
    }

    @Test
    @Tag("extended")
    void unauthenticated_session_cannot_set_watches_or_write_to_the_log() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            AdapterSupport.enableAuthentication(
                    AdapterSupport.httpClientFor(firstMember(kv)), "@sys/zookeeper/tree/app");
            try (Client client = Client.connectWithSession(kv)) {
                long index = LogEntries.count(firstMember(kv).server().replica());
                assertThat(client.sendAndReadErrorCode(encodeSetWatchesRequest("/app")))
                        .isZero();
                assertThat(memoryBudgetOf(kv).bytes(Use.SUBSCRIPTIONS)).isZero();
                assertThat(client.sendAndReadErrorCode(encodeCreateRequest("/app", 10)))
                        .isEqualTo(Reason.NO_AUTH.code());
                assertThat(LogEntries.count(firstMember(kv).server().replica())).isEqualTo(index);

                ByteBuf large = encodeCreateRequest("/app", 100_000);
                assertThat(client.sendAndReadErrorCode(large.readSlice(100))).isEqualTo(Reason.NO_AUTH.code());
                ByteBuf login = encodeFrame(out -> {
                    Jute.writeString(out.writeInt(-4).writeInt(OpCode.AUTH).writeInt(0), "digest");
                    Jute.writeString(out, "app:app");
                });
                client.write(Unpooled.wrappedBuffer(large, login, encodeCreateRequest("/app", 50_000)));
                assertThat(new int[] {client.readErrorCode(), client.readErrorCode()})
                        .containsExactly(0, 0);
            }
        }
    }

    @Test
    @Tag("extended")
    void oversized_service_nodes_do_not_keep_others_out_of_the_registry(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(firstMember(kv));
        String instance = "{\"address\":\"192.0.2.%d\",\"port\":80,\"payload\":{\"metadata\":{\"a\":%s}}}";
        http.send("POST", "/znodes/v1/services/shop/large", instance.formatted(1, '"' + "x".repeat(500_000) + '"'));
        http.send("POST", "/znodes/v1/services/shop/deep", instance.formatted(2, "[".repeat(500) + "]".repeat(500)));
        http.send("POST", "/znodes/v1/services/shop/good", instance.formatted(3, "1"));
        eventually(() ->
                assertThat(AdapterSupport.fetchInstanceHosts(http, "shop")).containsExactly("192.0.2.3"));

        http.send("PUT", "/znodes/v1/services/shop/good", instance.formatted(4, "1"));
        eventually(() ->
                assertThat(AdapterSupport.fetchInstanceHosts(http, "shop")).containsExactly("192.0.2.4"));
    }

    @Test
    void refused_http_create_leaves_no_parents(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(firstMember(kv));
        String limit = "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(base64("@sys/limits/prefix/@sys/zookeeper/tree/few/"), base64("keys=2"));
        assertThat(http.send("POST", "/v3/kv/put", limit).status()).isEqualTo(200);

        assertThat(http.send("POST", "/znodes/v1/few/a/b/c", "").status()).isGreaterThan(400);

        assertThat(http.send("GET", "/znodes/v1/few").status()).isEqualTo(404);
        assertThat(http.send("POST", "/znodes/v1/few/a/b", "").status()).isEqualTo(201);
        assertThat(http.send("POST", "/znodes/v1/few/a/b", "").status()).isEqualTo(409);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void tracked_service_nodes_count_as_index_memory(EmbeddedKv kv) throws Exception {
        IndexAllowance indexes = firstMember(kv).server().replica().indexes();
        AdapterSupport.httpClientFor(firstMember(kv)).send("POST", "/znodes/v1/services/counted", "");
        try (Client client = Client.connectWithSession(kv)) {
            long before = indexes.neededBytes();

            assertThat(client.sendAndReadErrorCode(encodeCreateRequest("/services/counted/" + "n".repeat(30_000), 0)))
                    .isZero();

            // The tree alone accounts for twice the name's length; anything beyond that is the tracked service node.
            eventually(() -> assertThat(indexes.neededBytes() - before).isGreaterThan(75_000));
        }
    }

    @Test
    void counting_a_large_subtree_preserves_request_order(EmbeddedKv kv) throws Exception {
        try (Client client = Client.connectWithSession(kv)) {
            ByteBuf creates = Unpooled.buffer()
                    .writeBytes(encodeCreateRequest("/wide", 0))
                    .writeBytes(encodeCreateRequest("/wider", 0));
            for (int i = 0; i < 2_100; i++) {
                creates.writeBytes(encodeCreateRequest("/wide/" + i, 0));
            }
            client.write(creates.writeBytes(encodeRequest(OpCode.GET_ALL_CHILDREN_NUMBER, "/wide", out -> {}))
                    .writeBytes(encodeCreateRequest("/wide/later", 0)));
            for (int i = 0; i < 2_102; i++) {
                assertThat(client.readErrorCode()).isZero();
            }
            assertThat(client.readFrame().getInt(2 * Integer.BYTES + Long.BYTES))
                    .isEqualTo(2_100);
            assertThat(client.readErrorCode()).isZero();
        }
    }

    @Test
    void http_names_the_limit_and_builds_large_responses_within_the_budget(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.httpClientFor(firstMember(kv));
        assertThat(http.send("POST", "/znodes/v1" + "/a".repeat(300), "").body())
                .contains("zookeeper_path_depth");
        http.send("POST", "/znodes/v1/escaped", new byte[50_000]);
        assertThat(http.send("GET", "/znodes/v1/escaped").json().path("data").asText())
                .hasSize(50_000);
        try (MemoryBudget.Account others = memoryBudgetOf(kv).open(Use.RESPONSES)) {
            others.charge(memoryBudgetOf(kv).maxBytes() - 100_000);
            assertThat(http.send("GET", "/znodes/v1/escaped").status()).isEqualTo(503);
        }
    }
}
