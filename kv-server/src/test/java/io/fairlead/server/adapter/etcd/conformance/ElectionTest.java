package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.fairlead.kv.proto.CampaignRequest;
import io.fairlead.kv.proto.CampaignResponse;
import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaderKey;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.ProclaimRequest;
import io.fairlead.kv.proto.ResignRequest;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the Election service: campaign, proclaim, observe and resign. */
class ElectionTest extends ConformanceTest {
    private static final long TIMEOUT_SECONDS = 60;

    ElectionTest(Endpoint etcd) {
        super(etcd);
    }

    private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
        return etcd.campaign(CampaignRequest.newBuilder()
                .setName(prefixedKey("job"))
                .setLease(lease)
                .setValue(utf8(value)));
    }

    private LeaderRequest.Builder leaderRequest() {
        return LeaderRequest.newBuilder().setName(prefixedKey("job"));
    }

    private LeaderKey campaignUntilElected(long lease, String value) throws Exception {
        return campaign(lease, value).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getLeader();
    }

    private void proclaim(LeaderKey leader, String value) {
        etcd.proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(utf8(value)));
    }

    @Test
    void campaign_returns_the_leader_key() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();

        LeaderKey leader = campaignUntilElected(lease, "one");

        KeyValue seen = etcd.fetchElectionLeader(leaderRequest()).getKv();
        assertThat(leader.getName()).isEqualTo(prefixedKey("job"));
        assertThat(leader.getKey()).isEqualTo(prefixedKey("job/" + Long.toHexString(lease)));
        assertThat(leader.getLease()).isEqualTo(lease);
        assertThat(leader.getRev()).isEqualTo(seen.getCreateRevision());
        assertThat(seen.getKey()).isEqualTo(leader.getKey());
        assertThat(seen.getValue()).isEqualTo(utf8("one"));
    }

    @Test
    void only_the_current_leader_can_proclaim() throws Exception {
        LeaderKey leader = campaignUntilElected(etcd.grantLease(0, 60).getID(), "one");

        proclaim(leader, "two");

        assertThat(etcd.fetchElectionLeader(leaderRequest()).getKv().getValue()).isEqualTo(utf8("two"));
        etcd.resign(ResignRequest.newBuilder().setLeader(leader));
        assertFails(() -> proclaim(leader, "three"), Status.Code.UNKNOWN, "election: not leader");
        assertFails(() -> etcd.fetchElectionLeader(leaderRequest()), Status.Code.UNKNOWN, "election: no leader");
    }

    @Test
    void observer_receives_every_leader_and_value_change() throws Exception {
        long second = etcd.grantLease(0, 60).getID();
        LeaderKey leader = campaignUntilElected(etcd.grantLease(0, 60).getID(), "one");
        ListenableFuture<CampaignResponse> next = campaign(second, "two");
        awaitChange("job/" + Long.toHexString(second), EventType.PUT, leader.getRev());
        try (var observed = etcd.openElectionObserveStream()) {
            observed.send(leaderRequest().build());
            observed.halfClose();
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one"));

            proclaim(leader, "one again");
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one again"));

            etcd.resign(ResignRequest.newBuilder().setLeader(leader));
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("two"));
        }
        assertThat(next.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getLeader().getLease())
                .isEqualTo(second);
    }

    @Test
    void resign_and_proclaim_require_the_leader_key() {
        String reason = "\"leader\" field must be provided";

        assertFails(() -> etcd.resign(ResignRequest.newBuilder()), Status.Code.UNKNOWN, reason);
        assertFails(() -> etcd.proclaim(ProclaimRequest.newBuilder()), Status.Code.UNKNOWN, reason);
    }

    @Test
    void repeated_campaign_with_the_same_lease_updates_the_value() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();
        LeaderKey first = campaignUntilElected(lease, "one");

        LeaderKey again = campaignUntilElected(lease, "two");

        assertThat(again).isEqualTo(first);
        assertThat(etcd.fetchElectionLeader(leaderRequest()).getKv().getValue()).isEqualTo(utf8("two"));
    }

    @Test
    void resigning_twice_succeeds() throws Exception {
        LeaderKey leader = campaignUntilElected(etcd.grantLease(0, 60).getID(), "one");
        ResignRequest.Builder request = ResignRequest.newBuilder().setLeader(leader);
        etcd.resign(request);

        assertThat(etcd.resign(request).hasHeader()).isTrue();
    }
}
