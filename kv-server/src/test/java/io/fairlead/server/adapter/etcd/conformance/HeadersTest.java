package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the fields of response headers. */
class HeadersTest extends ConformanceTest {
    HeadersTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void response_headers_contain_member_id_cluster_id_and_term() throws Exception {
        long revision = put("a", "1");
        ResponseHeader header = etcd.fetchStatus().getHeader();
        assertThat(header.getClusterId()).isNotZero();
        assertThat(header.getMemberId()).isNotZero();
        assertThat(header.getRaftTerm()).isPositive();
        LeaseGrantResponse lease = etcd.grantLease(0, 60);

        assertThat(List.of(
                        etcd.range(allKeysRequest()).getHeader(),
                        etcd.put(putRequest("a", "1")).getHeader(),
                        etcd.delete(deleteRequest("b")).getHeader(),
                        etcd.txn(TxnRequest.newBuilder()).getHeader(),
                        lease.getHeader(),
                        etcd.fetchLeaseTimeToLive(lease.getID()).getHeader(),
                        etcd.listLeases().getHeader(),
                        etcd.revokeLease(lease.getID()).getHeader()))
                .allSatisfy(each -> {
                    assertThat(each.getClusterId()).isEqualTo(header.getClusterId());
                    assertThat(each.getMemberId()).isEqualTo(header.getMemberId());
                    assertThat(each.getRaftTerm()).isGreaterThanOrEqualTo(header.getRaftTerm());
                    assertThat(each.getRevision()).isGreaterThanOrEqualTo(revision);
                });
    }

    @Test
    void member_list_header_has_no_revision() {
        ResponseHeader header = etcd.listMembers().getHeader();

        assertThat(header.getClusterId())
                .isEqualTo(etcd.fetchStatus().getHeader().getClusterId());
        assertThat(header.getRevision()).isZero();
    }
}
