package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that lease requests reflect every committed entry, even if the leader (member 1) or a follower (member 2) has
 * not applied the last one.
 */
class LaggingStoreLeaseTest {
    private static final long LEASE = 7;
    private static final long TTL = 60;
    private static final LeaseGrantRequest GRANT =
            LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL).build();

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void member_that_has_not_applied_a_grant_finds_the_lease(int lagging, boolean renews, @TempDir Path directory) {
        try (FakeCluster cluster = new FakeCluster(directory)) {
            cluster.elect(1);
            commitWithoutApplyingOn(cluster, lagging, Kind.LEASE_GRANT, GRANT);
            assertThat(requestGrantedTtl(cluster, lagging, renews)).isEqualTo(TTL);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void member_that_has_not_applied_a_revocation_reports_the_lease_as_missing(
            int lagging, boolean renews, @TempDir Path directory) {
        try (FakeCluster cluster = new FakeCluster(directory)) {
            cluster.elect(1);
            cluster.awaitResult(cluster.member(3).propose(KvCommand.encode(Kind.LEASE_GRANT, Origin.NONE, GRANT)));
            commitWithoutApplyingOn(
                    cluster,
                    lagging,
                    Kind.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(LEASE).build());
            assertThat(requestGrantedTtl(cluster, lagging, renews)).isZero();
        }
    }

    private static void commitWithoutApplyingOn(FakeCluster cluster, int lagging, Kind kind, MessageLite request) {
        // Let the leader's first read barrier finish, because a barrier ends the lag.
        cluster.advanceTime(Duration.ofMillis(10));
        cluster.member(lagging).appliesLate = true;
        cluster.awaitResult(cluster.member(3).propose(KvCommand.encode(kind, Origin.NONE, request)));
        assertThat(cluster.member(lagging).machine.store().appliedIndex()).isEqualTo(cluster.log.size() - 1L);
    }

    private static long requestGrantedTtl(FakeCluster cluster, int member, boolean renews) {
        LeaseKeeper keeper = cluster.member(member).keeper;
        return renews
                ? cluster.awaitResult(keeper.renew(LEASE))
                : cluster.awaitResult(keeper.timeToLive(LEASE)).grantedSeconds();
    }
}
