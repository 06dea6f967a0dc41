package io.fairlead.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListTest {
    /** The cluster has no quorum, so the member cannot publish its name and URLs through the log. */
    @Test
    void member_lists_its_own_name_and_client_urls_before_it_has_published_them() throws IOException {
        String peer = "http://127.0.0.1:" + FreePort.next();
        try (TestMember first = new TestMember(
                "--name=first",
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=first=" + peer + ",second=http://127.0.0.1:" + FreePort.next())) {
            List<Member> members = first.newGrpcStub(ClusterGrpc::newBlockingStub)
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList();

            assertThat(members)
                    .extracting(Member::getName, member -> List.copyOf(member.getClientURLsList()))
                    .containsExactlyInAnyOrder(
                            tuple("first", List.of("http://127.0.0.1:" + first.port())), tuple("", List.of()));
        }
    }
}
