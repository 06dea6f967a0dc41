package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RangeStreamResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the RangeStream call, which etcd added in version 3.7. */
class RangeStreamTest extends ConformanceTest {
    RangeStreamTest(Endpoint etcd) {
        super(etcd);
        assumeTrue(
                etcd.serverVersion().isAtLeast("3.7.0") || isRangeStreamSupported(),
                "there is no RangeStream before 3.7");
    }

    private Iterator<RangeStreamResponse> callRangeStream(RangeRequest.Builder request) {
        return etcd.grpcClient()
                .callServerStreaming(
                        "etcdserverpb.KV/RangeStream", request.build(), RangeStreamResponse.getDefaultInstance());
    }

    private boolean isRangeStreamSupported() {
        try {
            return callRangeStream(rangeRequest("")).hasNext();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Test
    void merged_stream_messages_equal_the_range_response() {
        for (int i = 10; i < 60; i++) {
            put("a" + i, "x".repeat(i));
        }

        for (RangeRequest.Builder request : List.of(
                allKeysRequest(),
                allKeysRequest().setLimit(20),
                allKeysRequest().setCountOnly(true))) {
            RangeResponse.Builder merged = RangeResponse.newBuilder();
            Iterator<RangeStreamResponse> parts = callRangeStream(request);
            while (parts.hasNext()) {
                assertThat(merged.hasHeader())
                        .as("only the last part has a header")
                        .isFalse();
                merged.mergeFrom(parts.next().getRangeResponse());
            }

            assertThat(merged.hasHeader()).isTrue();
            assertThat(merged.clearHeader().build())
                    .isEqualTo(etcd.range(request).toBuilder().clearHeader().build());
        }
    }

    @Test
    void range_stream_rejects_a_custom_sort_order() {
        assertFails(
                () -> callRangeStream(allKeysRequest().setSortOrder(SortOrder.DESCEND))
                        .next(),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
    }
}
