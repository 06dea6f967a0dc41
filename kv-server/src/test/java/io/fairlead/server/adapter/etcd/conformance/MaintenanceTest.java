package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.DefragmentRequest;
import io.fairlead.kv.proto.DefragmentResponse;
import io.fairlead.kv.proto.DowngradeRequest;
import io.fairlead.kv.proto.DowngradeRequest.DowngradeAction;
import io.fairlead.kv.proto.DowngradeResponse;
import io.fairlead.kv.proto.MoveLeaderRequest;
import io.fairlead.kv.proto.MoveLeaderResponse;
import io.fairlead.kv.proto.StatusResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the Maintenance service: alarms, defragmentation, leadership transfer and downgrade. */
class MaintenanceTest extends ConformanceTest {
    MaintenanceTest(Endpoint etcd) {
        super(etcd);
    }

    private AlarmResponse sendAlarmRequest(AlarmAction action, AlarmType type) {
        return etcd.sendAlarmRequest(AlarmRequest.newBuilder()
                .setAction(action)
                .setAlarm(type)
                .setMemberID(etcd.fetchStatus().getHeader().getMemberId()));
    }

    private MoveLeaderResponse moveLeader(long target) {
        return etcd.grpcClient()
                .call(
                        "etcdserverpb.Maintenance/MoveLeader",
                        MoveLeaderRequest.newBuilder().setTargetID(target).build(),
                        MoveLeaderResponse.getDefaultInstance());
    }

    @Test
    void healthy_cluster_has_no_alarms() {
        AlarmResponse alarms = sendAlarmRequest(AlarmAction.GET, AlarmType.NONE);

        assertThat(alarms.getAlarmsList()).isEmpty();
    }

    @Test
    void corrupt_alarm_blocks_writes_but_not_reads() {
        assumeDedicatedCluster();
        put("a", "1");
        AlarmMember raised = AlarmMember.newBuilder()
                .setMemberID(etcd.fetchStatus().getHeader().getMemberId())
                .setAlarm(AlarmType.CORRUPT)
                .build();
        try {
            assertThat(sendAlarmRequest(AlarmAction.ACTIVATE, AlarmType.CORRUPT).getAlarmsList())
                    .containsExactly(raised);

            assertThat(sendAlarmRequest(AlarmAction.GET, AlarmType.NONE).getAlarmsList())
                    .containsExactly(raised);
            assertFails(() -> put("a", "2"), Status.Code.DATA_LOSS, "etcdserver: corrupt cluster");
            assertFails(() -> etcd.delete(deleteRequest("a")), Status.Code.DATA_LOSS, "etcdserver: corrupt cluster");
            assertThat(fetchKeyValue("a").getVersion()).isEqualTo(1);
            assertThat(etcd.fetchStatus().getErrorsList())
                    .singleElement()
                    .asString()
                    .contains("alarm:CORRUPT");
        } finally {
            assertThat(sendAlarmRequest(AlarmAction.DEACTIVATE, AlarmType.CORRUPT)
                            .getAlarmsList())
                    .containsExactly(raised);
        }
        assertThat(sendAlarmRequest(AlarmAction.DEACTIVATE, AlarmType.CORRUPT).getAlarmsList())
                .isEmpty();
        put("a", "2");
    }

    @Test
    void defragment_response_has_no_header() {
        assumeDedicatedCluster();

        DefragmentResponse defragmented = etcd.grpcClient()
                .call(
                        "etcdserverpb.Maintenance/Defragment",
                        DefragmentRequest.getDefaultInstance(),
                        DefragmentResponse.getDefaultInstance());

        assertThat(defragmented.hasHeader()).isFalse();
    }

    @Test
    void leadership_transfer_to_an_unknown_member_is_rejected() {
        assumeDedicatedCluster();
        StatusResponse status = etcd.fetchStatus();
        assumeTrue(status.getLeader() == status.getHeader().getMemberId(), "this member is not the leader");

        assertFails(() -> moveLeader(4711), Status.Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee");
        assertThat(moveLeader(status.getLeader()).hasHeader()).isFalse();
    }

    @Test
    void invalid_downgrade_target_version_is_rejected() {
        assumeTrue(etcd.serverVersion().isAtLeast("3.5.0"), "since 3.5");

        assertFails(
                () -> validateDowngrade("3.0.0"),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid downgrade target version");
        assertFails(
                () -> validateDowngrade("soon"),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: wrong downgrade target version format");
    }

    private void validateDowngrade(String version) {
        DowngradeRequest request = DowngradeRequest.newBuilder()
                .setAction(DowngradeAction.VALIDATE)
                .setVersion(version)
                .build();
        etcd.grpcClient().call("etcdserverpb.Maintenance/Downgrade", request, DowngradeResponse.getDefaultInstance());
    }
}
