package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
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
                    URI.create("//" + member(kv).zooKeeper()).getPort()));
            in = new DataInputStream(socket.getInputStream());
        }

        static Client withSession(EmbeddedKv kv) throws IOException {
            Client client = new Client(kv);
            client.write(frame(out ->
                    out.writeInt(0).writeLong(0).writeInt(40_000).writeLong(0).writeInt(0)));
            client.receive();
            return client;
        }

        void write(ByteBuf bytes) throws IOException {
            socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
        }

        ByteBuf receive() throws IOException {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return Unpooled.wrappedBuffer(frame);
        }

        /** Returns the error code of the next reply. */
        int readErrorCode() throws IOException {
            return receive().getInt(Integer.BYTES + Long.BYTES);
        }

        int call(ByteBuf request) throws IOException {
            write(request);
            return readErrorCode();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static EmbeddedMember member(EmbeddedKv kv) {
        return kv.members().get(0);
    }

    private static MemoryBudget memory(EmbeddedKv kv) {
        return member(kv).server().replica().memory();
    }

    private static ByteBuf frame(Consumer<ByteBuf> content) {
        ByteBuf out = Unpooled.buffer().writeInt(0);
        content.accept(out);
        return out.setInt(0, out.readableBytes() - Integer.BYTES);
    }

    private static ByteBuf request(int code, String path, Consumer<ByteBuf> rest) {
        return frame(out -> {
            Jute.writeString(out.writeInt(1).writeInt(code), path);
            rest.accept(out);
        });
    }

    private static ByteBuf createRequest(String path, int dataBytes) {
        return request(OpCode.CREATE, path, out -> {
            Jute.writeString(
                    out.writeInt(dataBytes).writeZero(dataBytes).writeInt(1).writeInt(31), "world");
            Jute.writeString(out, "anyone");
            out.writeInt(0);
        });
    }

    private static ByteBuf addWatchRequest(String path) {
        return request(OpCode.ADD_WATCH, path, out -> out.writeInt(0));
    }

    private static ByteBuf setWatchesRequest(String path) {
        return frame(out -> {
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
        try (Client client = Client.withSession(kv)) {
            client.write(Unpooled.wrappedBuffer(
                    createRequest("/before", 0),
                    createRequest("/" + "x".repeat(40_000), 0),
                    addWatchRequest("/a".repeat(300)),
                    createRequest("/after", 0)));
            assertThat(new int[] {
                        client.readErrorCode(), client.readErrorCode(), client.readErrorCode(), client.readErrorCode()
                    })
                    .containsExactly(0, QUOTA_EXCEEDED, QUOTA_EXCEEDED, 0);
        }
    }

    @Test
    void multi_with_too_many_operations_is_refused(EmbeddedKv kv) throws Exception {
        try (Client client = Client.withSession(kv)) {
            ByteBuf multi = frame(out -> {
                out.writeInt(1).writeInt(OpCode.MULTI);
                for (int i = 0; i <= ZooKeeperLimits.MULTI_OPS.max(); i++) {
                    Jute.writeString(Jute.writeMultiHeader(out, OpCode.CHECK), "/");
                    out.writeInt(-1);
                }
                Jute.writeMultiEnd(out);
            });
            assertThat(client.call(multi)).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    @Test
    void watches_are_charged_by_bytes_refused_without_memory_and_released(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memory(kv);
        try (Client client = Client.withSession(kv);
                MemoryBudget.Account others = memory.open(Use.SUBSCRIPTIONS)) {
            assertThat(client.call(addWatchRequest("/" + "w".repeat(30_000)))).isZero();
            assertThat(memory.bytes(Use.SUBSCRIPTIONS)).isGreaterThan(30_000);
            others.charge(memory.maxBytes(Use.SUBSCRIPTIONS));
            assertThat(client.call(addWatchRequest("/more"))).isEqualTo(QUOTA_EXCEEDED);
            assertThatThrownBy(() -> client.call(setWatchesRequest("/restored")))
                    .isInstanceOf(IOException.class);
        }
        eventually(() -> assertThat(memory.bytes(Use.SUBSCRIPTIONS)).isZero());
    }

    @Test
    void large_request_waits_for_memory_while_small_ones_are_served(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memory(kv);
        long filled = memory.maxBytes(Use.REQUESTS) / 4 * 3;
        try (Client large = Client.withSession(kv);
                Client small = Client.withSession(kv)) {
            ByteBuf request = createRequest("/waits", 100_000);
            try (MemoryBudget.Account others = memory.open(Use.REQUESTS)) {
                others.charge(filled);
                large.write(request.readSlice(30_000));
                eventually(() -> assertThat(memory.bytes(Use.REQUESTS)).isGreaterThan(filled));
                assertThat(small.call(createRequest("/passes", 10))).isZero();
            }
            assertThat(large.call(request)).isZero();
        }
        eventually(() -> assertThat(memory.bytes(Use.REQUESTS)).isZero());
    }

    @Test
    @Tag("extended")
    void clients_that_stop_sending_or_reading_lose_only_their_own_connections(EmbeddedKv kv) throws Exception {
        MemoryBudget memory = memory(kv);
        try (Client stalledSender = Client.withSession(kv);
                Client stalledReader = Client.withSession(kv);
                Client healthy = Client.withSession(kv);
                MemoryBudget.Account others = memory.open(Use.RESPONSES)) {
            assertThat(healthy.call(createRequest("/large", 1_000_000))).isZero();
            stalledSender.write(createRequest("/unfinished", 1_000_000).readSlice(500_000));
            for (int i = 0; i < 50; i++) {
                stalledReader.write(request(OpCode.GET_DATA, "/large", out -> out.writeBoolean(false)));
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
            assertThat(healthy.call(createRequest("/still", 10))).isZero();
        }
    }

    @Test
    @Tag("extended")
    void unauthenticated_session_cannot_set_watches_or_write_to_the_log() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            AdapterSupport.enableAuthentication(AdapterSupport.http(member(kv)), "@sys/zookeeper/tree/app");
            try (Client client = Client.withSession(kv)) {
                long index = member(kv).server().replica().standing().commitIndex();
                assertThat(client.call(setWatchesRequest("/app"))).isZero();
                assertThat(memory(kv).bytes(Use.SUBSCRIPTIONS)).isZero();
                assertThat(client.call(createRequest("/app", 10))).isEqualTo(Reason.NO_AUTH.code());
                assertThat(member(kv).server().replica().standing().commitIndex())
                        .isEqualTo(index);

                ByteBuf large = createRequest("/app", 100_000);
                assertThat(client.call(large.readSlice(100))).isEqualTo(Reason.NO_AUTH.code());
                ByteBuf login = frame(out -> {
                    Jute.writeString(out.writeInt(-4).writeInt(OpCode.AUTH).writeInt(0), "digest");
                    Jute.writeString(out, "app:app");
                });
                client.write(Unpooled.wrappedBuffer(large, login, createRequest("/app", 50_000)));
                assertThat(new int[] {client.readErrorCode(), client.readErrorCode()})
                        .containsExactly(0, 0);
            }
        }
    }

    @Test
    @Tag("extended")
    void oversized_service_nodes_do_not_keep_others_out_of_the_registry(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.http(member(kv));
        String instance = "{\"address\":\"192.0.2.%d\",\"port\":80,\"payload\":{\"metadata\":{\"a\":%s}}}";
        http.send("POST", "/znodes/v1/services/shop/large", instance.formatted(1, '"' + "x".repeat(500_000) + '"'));
        http.send("POST", "/znodes/v1/services/shop/deep", instance.formatted(2, "[".repeat(500) + "]".repeat(500)));
        http.send("POST", "/znodes/v1/services/shop/good", instance.formatted(3, "1"));
        eventually(() -> assertThat(AdapterSupport.hosts(http, "shop")).containsExactly("192.0.2.3"));

        http.send("PUT", "/znodes/v1/services/shop/good", instance.formatted(4, "1"));
        eventually(() -> assertThat(AdapterSupport.hosts(http, "shop")).containsExactly("192.0.2.4"));
    }

    @Test
    void refused_http_create_leaves_no_parents(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.http(member(kv));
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
        IndexAllowance indexes = member(kv).server().replica().indexes();
        AdapterSupport.http(member(kv)).send("POST", "/znodes/v1/services/counted", "");
        try (Client client = Client.withSession(kv)) {
            long before = indexes.neededBytes();

            assertThat(client.call(createRequest("/services/counted/" + "n".repeat(30_000), 0)))
                    .isZero();

            // The tree alone accounts for twice the name's length; anything beyond that is the tracked service node.
            eventually(() -> assertThat(indexes.neededBytes() - before).isGreaterThan(75_000));
        }
    }

    @Test
    void counting_a_large_subtree_preserves_request_order(EmbeddedKv kv) throws Exception {
        try (Client client = Client.withSession(kv)) {
            ByteBuf creates =
                    Unpooled.buffer().writeBytes(createRequest("/wide", 0)).writeBytes(createRequest("/wider", 0));
            for (int i = 0; i < 2_100; i++) {
                creates.writeBytes(createRequest("/wide/" + i, 0));
            }
            client.write(creates.writeBytes(request(OpCode.GET_ALL_CHILDREN_NUMBER, "/wide", out -> {}))
                    .writeBytes(createRequest("/wide/later", 0)));
            for (int i = 0; i < 2_102; i++) {
                assertThat(client.readErrorCode()).isZero();
            }
            assertThat(client.receive().getInt(2 * Integer.BYTES + Long.BYTES)).isEqualTo(2_100);
            assertThat(client.readErrorCode()).isZero();
        }
    }

    @Test
    void http_names_the_limit_and_builds_large_responses_within_the_budget(EmbeddedKv kv) {
        HttpTester http = AdapterSupport.http(member(kv));
        assertThat(http.send("POST", "/znodes/v1" + "/a".repeat(300), "").body())
                .contains("zookeeper_path_depth");
        http.send("POST", "/znodes/v1/escaped", new byte[50_000]);
        assertThat(http.send("GET", "/znodes/v1/escaped").json().path("data").asText())
                .hasSize(50_000);
        try (MemoryBudget.Account others = memory(kv).open(Use.RESPONSES)) {
            others.charge(memory(kv).maxBytes() - 100_000);
            assertThat(http.send("GET", "/znodes/v1/escaped").status()).isEqualTo(503);
        }
    }
}
