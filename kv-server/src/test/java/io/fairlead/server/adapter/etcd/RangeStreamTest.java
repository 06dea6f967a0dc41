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
import io.fairlead.server.Calls;
import io.fairlead.server.OneMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the merged messages of a RangeStream call equal the response of Range. */
class RangeStreamTest {
    /** Enough keys to exceed the flow-control windows when the client does not read. */
    private static final int KEYS = 100;

    private static final int VALUE_BYTES = 60_000;

    private static OneMember member;
    private static Calls calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = new OneMember(directory);
        calls = new Calls(member.port());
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

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setRangeEnd(ByteString.copyFromUtf8("kez"));
    }

    private static Iterator<RangeStreamResponse> stream(RangeRequest request) {
        return calls.stream("etcdserverpb.KV/RangeStream", request, RangeStreamResponse.getDefaultInstance());
    }

    private static RangeResponse range(RangeRequest request) {
        return calls.call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance());
    }

    private static RangeResponse whole(Iterator<RangeStreamResponse> messages) {
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        while (messages.hasNext()) {
            assertThat(whole.hasHeader()).as("only the last one has a header").isFalse();
            whole.mergeFrom(messages.next().getRangeResponse());
        }
        return whole.build();
    }

    @Test
    void messages_put_together_are_the_answer_to_the_same_range() {
        long past = put(1, 10);
        put(1, VALUE_BYTES);
        for (RangeRequest request : new RangeRequest[] {
            all().build(),
            all().setLimit(7).build(),
            all().setLimit(KEYS - 1).build(),
            all().setLimit(KEYS).build(),
            all().setKeysOnly(true).setSerializable(true).build(),
            all().setCountOnly(true).build(),
            all().setRevision(past).build(),
            all().setSortTarget(SortTarget.MOD).build(),
            all().setSortTarget(SortTarget.VERSION).setLimit(KEYS - 1).build(),
            all().setSortTarget(SortTarget.VALUE)
                    .setKeysOnly(true)
                    .setRevision(past)
                    .build(),
            all().setSortTarget(SortTarget.CREATE)
                    .setKey(ByteString.copyFromUtf8("key9"))
                    .build(),
            all().clearRangeEnd().setKey(ByteString.copyFromUtf8("key1003")).build(),
            all().setKey(ByteString.copyFromUtf8("kex"))
                    .setRangeEnd(ByteString.copyFromUtf8("key"))
                    .build()
        }) {
            assertThat(whole(stream(request))).as("%s", request).isEqualTo(range(request));
        }
    }

    @Test
    void what_is_written_meanwhile_is_not_in_it_and_no_message_is_long() {
        RangeResponse before = range(all().build());
        Iterator<RangeStreamResponse> messages = stream(all().build());
        RangeStreamResponse first = messages.next();

        put(KEYS - 1, VALUE_BYTES + 1);
        put(KEYS - 2, VALUE_BYTES + 1);

        RangeResponse.Builder whole = first.getRangeResponse().toBuilder();
        while (messages.hasNext()) {
            RangeStreamResponse next = messages.next();
            assertThat(next.getSerializedSize()).isLessThan(400_000);
            whole.mergeFrom(next.getRangeResponse());
        }
        assertThat(whole.build()).isEqualTo(before);
    }

    @Test
    void a_compaction_ends_what_it_overtakes() {
        Iterator<RangeStreamResponse> messages = stream(all().build());
        messages.next();
        calls.call(
                "etcdserverpb.KV/Compact",
                CompactionRequest.newBuilder().setRevision(put(0, VALUE_BYTES)).build(),
                CompactionResponse.getDefaultInstance());

        assertFails(messages, Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void what_cannot_be_streamed_is_refused() {
        assertFails(
                stream(all().setSortOrder(SortOrder.DESCEND).build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        assertFails(
                stream(all().setSortTarget(SortTarget.MOD)
                        .setSortOrder(SortOrder.ASCEND)
                        .build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        assertFails(
                stream(all().setMinModRevision(1).build()),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support revision filters");
        assertFails(
                stream(RangeRequest.getDefaultInstance()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    private static void assertFails(Iterator<RangeStreamResponse> messages, Status.Code code, String description) {
        assertThatThrownBy(() -> whole(messages)).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            assertThat(failure.getStatus().getCode()).isEqualTo(code);
            assertThat(failure.getStatus().getDescription()).isEqualTo(description);
        });
    }
}
