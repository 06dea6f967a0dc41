package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.StatusResponse;
import org.junit.jupiter.api.Test;

/** Tests the Status call of the Maintenance service. */
class StatusTest extends ConformanceTest {
    StatusTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void status_reports_version_leader_and_database_size() {
        StatusResponse status = etcd.fetchStatus();

        assertThat(status.getVersion()).matches("3\\.\\d+\\.\\d+.*");
        assertThat(etcd.listMembers().getMembersList())
                .extracting(Member::getID)
                .contains(status.getLeader());
        assertThat(status.getRaftTerm()).isEqualTo(status.getHeader().getRaftTerm());
        assertThat(status.getRaftIndex()).isPositive();
        assertThat(status.getRaftAppliedIndex()).isPositive();
        assertThat(status.getDbSize()).isPositive();
        assertThat(status.getDbSizeInUse()).isPositive();
        assertThat(status.getErrorsList()).isEmpty();
    }

    @Test
    void status_reports_storage_version_and_quota() {
        assumeTrue(etcd.serverVersion().isAtLeast("3.6.0"), "since 3.6");
        StatusResponse status = etcd.fetchStatus();

        assertThat(status.getStorageVersion()).matches("3\\.\\d+\\.0");
        assertThat(status.getDbSizeQuota()).isNotZero();
        assertThat(status.hasDowngradeInfo()).isTrue();
        assertThat(status.getDowngradeInfo().getEnabled()).isFalse();
    }
}
