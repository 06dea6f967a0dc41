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

    private static LeaseKeepAliveRequest keepAliveRequest(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    @Test
    void keep_alive_responds_in_order_and_returns_zero_for_a_revoked_lease() throws Exception {
        long first = etcd.grantLease(0, 100).getID();
        long revoked = etcd.grantLease(0, 100).getID();
        long second = etcd.grantLease(0, 200).getID();
        etcd.revokeLease(revoked);
        try (var stream = etcd.openKeepAliveStream()) {
            for (long lease : new long[] {first, revoked, second}) {
                stream.send(keepAliveRequest(lease));
            }

            assertRenewalResponse(stream.next(), first, 100);
            assertRenewalResponse(stream.next(), revoked, 0);
            assertRenewalResponse(stream.next(), second, 200);
        }
    }

    private static void assertRenewalResponse(LeaseKeepAliveResponse response, long lease, long ttl) {
        assertThat(response.getID()).isEqualTo(lease);
        assertThat(response.getTTL()).isEqualTo(ttl);
        assertThat(response.getHeader().getRevision()).isPositive();
    }

    @Test
    void half_closing_a_keep_alive_stream_ends_it_with_status_ok() throws Exception {
        try (var stream = etcd.openKeepAliveStream()) {
            stream.send(keepAliveRequest(etcd.grantLease(0, 60).getID()));
            stream.next();

            stream.halfClose();

            assertThat(stream.awaitStatus().getCode()).isEqualTo(Status.Code.OK);
        }
    }
}
