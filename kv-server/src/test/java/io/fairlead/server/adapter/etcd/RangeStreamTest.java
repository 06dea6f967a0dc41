package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RangeStreamResponse;
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.InProcessMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the merged messages of a RangeStream call equal the response of Range. */
class RangeStreamTest {
    /** Enough keys to exceed the flow-control windows when the client does not read. */
    private static final int KEYS = 100;

    private static final int VALUE_BYTES = 60_000;

    private static InProcessMember member;
    private static GrpcTestClient calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new InProcessMember(directory);
        calls = new GrpcTestClient(member.port());
        for (int key = 0; key < KEYS; key++) {
            put(key, VALUE_BYTES);
        }
    }

    @AfterAll
    static void stop() {
        calls.close();
        member.close();
    }

    private static long put(int key, int valueBytes) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key" + (1000 + key)))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        return calls.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    private static RangeRequest.Builder allKeysRequest() {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setRangeEnd(ByteString.copyFromUtf8("kez"));
    }

    private static Iterator<RangeStreamResponse> callRangeStream(RangeRequest request) {
        return calls.callServerStreaming(
                "etcdserverpb.KV/RangeStream", request, RangeStreamResponse.getDefaultInstance());
    }

    private static RangeResponse callRange(RangeRequest request) {
        return calls.call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance());
    }

    private static RangeResponse mergeResponses(Iterator<RangeStreamResponse> messages) {
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        while (messages.hasNext()) {
            assertThat(merged.hasHeader()).as("only the last one has a header").isFalse();
            merged.mergeFrom(messages.next().getRangeResponse());
        }
        return merged.build();
    }

    @Test
    @Tag("extended")
    void merged_stream_messages_equal_the_range_response() {
        long past = put(1, 10);
        put(1, VALUE_BYTES);
        for (RangeRequest request : new RangeRequest[] {
            allKeysRequest().build(),
            allKeysRequest().setLimit(7).build(),
            allKeysRequest().setLimit(KEYS - 1).build(),
            allKeysRequest().setLimit(KEYS).build(),
            allKeysRequest().setKeysOnly(true).setSerializable(true).build(),
            allKeysRequest().setCountOnly(true).build(),
            allKeysRequest().setRevision(past).build(),
            allKeysRequest().setSortTarget(SortTarget.MOD).build(),
            allKeysRequest()
                    .setSortTarget(SortTarget.VERSION)
                    .setLimit(KEYS - 1)
                    .build(),
            allKeysRequest()
                    .setSortTarget(SortTarget.VALUE)
                    .setKeysOnly(true)
                    .setRevision(past)
                    .build(),
            allKeysRequest()
                    .setSortTarget(SortTarget.CREATE)
                    .setKey(ByteString.copyFromUtf8("key9"))
                    .build(),
            allKeysRequest()
                    .clearRangeEnd()
                    .setKey(ByteString.copyFromUtf8("key1003"))
                    .build(),
            allKeysRequest()
                    .setKey(ByteString.copyFromUtf8("kex"))
                    .setRangeEnd(ByteString.copyFromUtf8("key"))
                    .build()
        }) {
            assertThat(mergeResponses(callRangeStream(request)))
                    .as("%s", request)
                    .isEqualTo(callRange(request));
        }
    }

    @Test
    void range_stream_ignores_concurrent_writes_and_limits_message_size() {
        RangeResponse before = callRange(allKeysRequest().build());
        Iterator<RangeStreamResponse> messages =
                callRangeStream(allKeysRequest().build());
        RangeStreamResponse first = messages.next();

        put(KEYS - 1, VALUE_BYTES + 1);
        put(KEYS - 2, VALUE_BYTES + 1);

        RangeResponse.Builder merged = first.getRangeResponse().toBuilder();
        while (messages.hasNext()) {
            RangeStreamResponse next = messages.next();
            assertThat(next.getSerializedSize()).isLessThan(400_000);
            merged.mergeFrom(next.getRangeResponse());
        }
        assertThat(merged.build()).isEqualTo(before);
    }

    @Test
    void range_stream_fails_when_its_revision_is_compacted() {
        Iterator<RangeStreamResponse> messages =
                callRangeStream(allKeysRequest().build());
        messages.next();
        calls.call(
                "etcdserverpb.KV/Compact",
                CompactionRequest.newBuilder().setRevision(put(0, VALUE_BYTES)).build(),
                CompactionResponse.getDefaultInstance());

        assertFails(messages, Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void range_stream_rejects_sorting_revision_filters_and_an_empty_key() {
        assertFails(
                callRangeStream(allKeysRequest().setSortOrder(SortOrder.DESCEND).build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        assertFails(
                callRangeStream(allKeysRequest()
                        .setSortTarget(SortTarget.MOD)
                        .setSortOrder(SortOrder.ASCEND)
                        .build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        assertFails(
                callRangeStream(allKeysRequest().setMinModRevision(1).build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support revision filters");
        assertFails(
                callRangeStream(RangeRequest.getDefaultInstance()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    private static void assertFails(Iterator<RangeStreamResponse> messages, Status.Code code, String description) {
        assertThatThrownBy(() -> mergeResponses(messages))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(failure.getStatus().getCode()).isEqualTo(code);
                    assertThat(failure.getStatus().getDescription()).isEqualTo(description);
                });
    }
}
