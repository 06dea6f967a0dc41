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
        assumeTrue(etcd.release().has("3.7.0") || isServed(), "there is no RangeStream before 3.7");
    }

    private Iterator<RangeStreamResponse> stream(RangeRequest.Builder request) {
        return etcd.calls().stream(
                "etcdserverpb.KV/RangeStream", request.build(), RangeStreamResponse.getDefaultInstance());
    }

    private boolean isServed() {
        try {
            return stream(one("")).hasNext();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Test
    void the_parts_are_what_a_range_is_as_a_whole() {
        for (int i = 10; i < 60; i++) {
            put("a" + i, "x".repeat(i));
        }

        for (RangeRequest.Builder request : List.of(all(), all().setLimit(20), all().setCountOnly(true))) {
            RangeResponse.Builder merged = RangeResponse.newBuilder();
            Iterator<RangeStreamResponse> parts = stream(request);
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
    void parts_have_no_order_of_their_own() {
        assertFails(
                () -> stream(all().setSortOrder(SortOrder.DESCEND)).next(),
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
    }
}
