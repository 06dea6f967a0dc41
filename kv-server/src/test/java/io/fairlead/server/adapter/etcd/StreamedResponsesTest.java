package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests large responses that are streamed from the store, and large requests that wait for memory. */
class StreamedResponsesTest {
    private static final int KEYS = 30;
    private static final int VALUE_BYTES = 1_000_000;

    private static InProcessMember member;
    private static GrpcTestClient calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new InProcessMember(directory);
        calls = new GrpcTestClient(member.port());
        putLargeValues("kept/");
    }

    @AfterAll
    static void stop() {
        calls.close();
        member.close();
    }

    private static void putLargeValues(String prefix) {
        Random random = new Random(1);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            put(prefix + (10 + i), value);
        }
    }

    private static void put(String key, byte[] value) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(value))
                .build();
        calls.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
    }

    private static RangeRequest.Builder prefixRequest(String prefix) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }

    private static RangeResponse callRange(RangeRequest request) {
        return calls.call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance());
    }

    private static void assertAllValuesPresent(List<KeyValue> found) {
        Random random = new Random(1);
        assertThat(found).hasSize(KEYS);
        for (var keyValue : found) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            assertThat(keyValue.getValue().equals(ByteString.copyFrom(value)))
                    .as(keyValue.getKey().toStringUtf8())
                    .isTrue();
        }
    }

    @Test
    @Tag("extended")
    void large_range_is_returned_completely() {
        RangeResponse all = callRange(prefixRequest("kept/").build());

        assertAllValuesPresent(all.getKvsList());
        assertThat(all.getCount()).isEqualTo(KEYS);
        assertThat(all.getHeader().getRevision()).isPositive();
    }

    @Test
    @Tag("extended")
    void large_sorted_range_is_returned_completely() {
        RangeResponse newestFirst = callRange(prefixRequest("kept/")
                .setSortTarget(RangeRequest.SortTarget.MOD)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build());

        List<KeyValue> found = new ArrayList<>(newestFirst.getKvsList());
        Collections.reverse(found);
        assertAllValuesPresent(found);
    }

    @Test
    @Tag("extended")
    void large_deletion_returns_all_previous_values() {
        putLargeValues("deleted/");
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("deleted/"))
                .setRangeEnd(ByteString.copyFromUtf8("deleted0"))
                .setPrevKv(true)
                .build();

        DeleteRangeResponse deleted =
                calls.call("etcdserverpb.KV/DeleteRange", delete, DeleteRangeResponse.getDefaultInstance());

        assertAllValuesPresent(deleted.getPrevKvsList());
        assertThat(deleted.getDeleted()).isEqualTo(KEYS);
        assertThat(callRange(prefixRequest("deleted/").build()).getCount()).isZero();
    }

    @Test
    @Tag("extended")
    void large_range_is_returned_completely_as_json() throws Exception {
        Base64.Encoder base64 = Base64.getEncoder();
        String body = "{\"key\":\"" + base64.encodeToString("kept/".getBytes(StandardCharsets.UTF_8))
                + "\",\"range_end\":\"" + base64.encodeToString("kept0".getBytes(StandardCharsets.UTF_8)) + "\"}";

        RangeResponse.Builder all = RangeResponse.newBuilder();
        JsonFormat.parser().merge(member.post("/v3/kv/range", body).body(), all);

        assertAllValuesPresent(all.getKvsList());
        assertThat(all.getCount()).isEqualTo(KEYS);
    }

    @Test
    void oversized_request_is_counted_in_metrics() throws Exception {
        assertThatThrownBy(() -> put("too large", new byte[1_600_000])).hasMessageContaining("request is too large");

        assertThat(member.get("/metrics").body()).contains("fairlead_refused_requests_total{reason=\"too_large\"} 1.0");
    }

    /**
     * This test is tagged as extended, because a slow machine cannot upload its 200 MB within the server's deadlines.
     * RequestAdmissionTest covers the queueing of large requests in virtual time.
     */
    @Test
    @Tag("extended")
    void many_concurrent_large_requests_all_succeed() {
        ExecutorService clients = Executors.newCachedThreadPool();
        try {
            List<CompletableFuture<Void>> puts = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                String key = "many/" + i;
                puts.add(CompletableFuture.runAsync(() -> put(key, new byte[VALUE_BYTES]), clients));
            }
            puts.forEach(CompletableFuture::join);
        } finally {
            clients.shutdown();
        }

        assertThat(callRange(prefixRequest("many/").setCountOnly(true).build()).getCount())
                .isEqualTo(200);
    }
}
