package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import org.junit.jupiter.api.Test;

/** Tests consistency between two members of a cluster. If only one endpoint is configured, it plays both roles. */
class CrossMemberTest extends ConformanceTest {
    private final Endpoint other;

    CrossMemberTest(Endpoint etcd) {
        super(etcd);
        other = etcd.otherMember();
    }

    @Test
    void write_is_immediately_readable_on_another_member() {
        for (int i = 0; i < 20; i++) {
            long revision = put("a", "1");

            assertThat(other.range(rangeRequest("a")).getKvs(0).getModRevision())
                    .isEqualTo(revision);
        }
    }

    @Test
    void watcher_receives_writes_made_through_another_member() throws Exception {
        try (var stream = other.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();

            long revision = put("a", "1");

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
        }
    }

    @Test
    void lease_can_be_renewed_and_revoked_through_another_member() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();
        try (var stream = other.openKeepAliveStream()) {
            stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            assertThat(stream.next().getTTL()).isEqualTo(60);
        }

        other.revokeLease(lease);

        assertThat(etcd.fetchLeaseTimeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void members_have_the_same_hash_at_the_same_revision() {
        assumeDedicatedCluster();
        long revision = put("a", "1");
        assertThat(other.range(rangeRequest("a")).getCount()).isEqualTo(1);

        assertThat(other.hashKv(revision).getHash())
                .isEqualTo(etcd.hashKv(revision).getHash());
    }
}
