package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import org.junit.jupiter.api.Test;

/** Tests consistency between two members of a cluster. If only one endpoint is configured, it plays both roles. */
class NeighboursTest extends ConformanceTest {
    private final Endpoint other;

    NeighboursTest(Endpoint etcd) {
        super(etcd);
        other = etcd.neighbour();
    }

    @Test
    void what_is_written_here_can_be_read_there_at_once() {
        for (int i = 0; i < 20; i++) {
            long revision = put("a", "1");

            assertThat(other.range(one("a")).getKvs(0).getModRevision()).isEqualTo(revision);
        }
    }

    @Test
    void a_watcher_there_is_told_of_what_is_written_here() throws Exception {
        try (var stream = other.watch()) {
            stream.send(create(watching("a")));
            stream.next();

            long revision = put("a", "1");

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
        }
    }

    @Test
    void a_lease_of_here_can_be_renewed_and_revoked_there() throws Exception {
        long lease = etcd.grant(0, 60).getID();
        try (var stream = other.keepAlive()) {
            stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            assertThat(stream.next().getTTL()).isEqualTo(60);
        }

        other.revoke(lease);

        assertThat(etcd.timeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void the_past_has_the_same_hash_on_both() {
        needsWholeCluster();
        long revision = put("a", "1");
        assertThat(other.range(one("a")).getCount()).isEqualTo(1);

        assertThat(other.hashKv(revision).getHash())
                .isEqualTo(etcd.hashKv(revision).getHash());
    }
}
