package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests lease renewal through the LeaseKeepAlive stream. */
class KeepAliveTest extends ConformanceTest {
    KeepAliveTest(Endpoint etcd) {
        super(etcd);
    }

    private static LeaseKeepAliveRequest renewal(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    @Test
    void renewals_are_answered_one_by_one_and_what_is_not_there_has_no_time() throws Exception {
        long first = etcd.grant(0, 100).getID();
        long gone = etcd.grant(0, 100).getID();
        long second = etcd.grant(0, 200).getID();
        etcd.revoke(gone);
        try (var stream = etcd.keepAlive()) {
            for (long lease : new long[] {first, gone, second}) {
                stream.send(renewal(lease));
            }

            assertAnswer(stream.next(), first, 100);
            assertAnswer(stream.next(), gone, 0);
            assertAnswer(stream.next(), second, 200);
        }
    }

    private static void assertAnswer(LeaseKeepAliveResponse answer, long lease, long ttl) {
        assertThat(answer.getID()).isEqualTo(lease);
        assertThat(answer.getTTL()).isEqualTo(ttl);
        assertThat(answer.getHeader().getRevision()).isPositive();
    }

    @Test
    void who_has_nothing_more_to_renew_ends_the_stream_well() throws Exception {
        try (var stream = etcd.keepAlive()) {
            stream.send(renewal(etcd.grant(0, 60).getID()));
            stream.next();

            stream.halfClose();

            assertThat(stream.status().getCode()).isEqualTo(Status.Code.OK);
        }
    }
}
