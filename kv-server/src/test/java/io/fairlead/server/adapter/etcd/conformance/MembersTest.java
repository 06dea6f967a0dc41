package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberAddRequest;
import io.fairlead.kv.proto.MemberAddResponse;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.MemberPromoteRequest;
import io.fairlead.kv.proto.MemberPromoteResponse;
import io.fairlead.kv.proto.MemberRemoveRequest;
import io.fairlead.kv.proto.MemberRemoveResponse;
import io.fairlead.kv.proto.MemberUpdateRequest;
import io.fairlead.kv.proto.MemberUpdateResponse;
import io.grpc.Status;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests listing, adding, promoting, updating and removing members. */
class MembersTest extends ConformanceTest {
    private static final long UNKNOWN_MEMBER_ID = 4711;

    /** A peer URL that never resolves. Each test uses a new one, because a removed member cannot rejoin. */
    private final String peerUrl = "http://" + UUID.randomUUID() + ".invalid:2380";

    MembersTest(Endpoint etcd) {
        super(etcd);
    }

    private MemberAddResponse addLearner(String... peerUrls) {
        return etcd.grpcClient()
                .call(
                        "etcdserverpb.Cluster/MemberAdd",
                        MemberAddRequest.newBuilder()
                                .addAllPeerURLs(List.of(peerUrls))
                                .setIsLearner(true)
                                .build(),
                        MemberAddResponse.getDefaultInstance());
    }

    private MemberRemoveResponse removeMember(long id) {
        return etcd.grpcClient()
                .call(
                        "etcdserverpb.Cluster/MemberRemove",
                        MemberRemoveRequest.newBuilder().setID(id).build(),
                        MemberRemoveResponse.getDefaultInstance());
    }

    private MemberPromoteResponse promoteMember(long id) {
        return etcd.grpcClient()
                .call(
                        "etcdserverpb.Cluster/MemberPromote",
                        MemberPromoteRequest.newBuilder().setID(id).build(),
                        MemberPromoteResponse.getDefaultInstance());
    }

    private MemberUpdateResponse updatePeerUrl(long id, String peerUrl) {
        return etcd.grpcClient()
                .call(
                        "etcdserverpb.Cluster/MemberUpdate",
                        MemberUpdateRequest.newBuilder()
                                .setID(id)
                                .addPeerURLs(peerUrl)
                                .build(),
                        MemberUpdateResponse.getDefaultInstance());
    }

    @Test
    void running_member_is_listed_with_its_name_and_urls() {
        MemberListResponse response = etcd.listMembers();

        assertThat(response.getMembersList())
                .filteredOn(member -> member.getID() == response.getHeader().getMemberId())
                .singleElement()
                .satisfies(member -> {
                    assertThat(member.getName()).isNotEmpty();
                    assertThat(member.getPeerURLsList()).isNotEmpty();
                    assertThat(member.getClientURLsList()).isNotEmpty();
                });
    }

    @Test
    void members_are_listed_in_the_order_of_their_ids() {
        assertThat(etcd.listMembers().getMembersList())
                .extracting(Member::getID)
                .isSortedAccordingTo(Long::compareUnsigned);
    }

    @Test
    void unstarted_learner_has_only_a_peer_url_and_cannot_be_promoted() {
        assumeDedicatedCluster();
        List<Member> before = etcd.listMembers().getMembersList();

        MemberAddResponse added = addLearner(peerUrl);

        Member learner = added.getMember();
        assertThat(learner.getID()).isNotZero();
        assertThat(learner)
                .isEqualTo(Member.newBuilder()
                        .setID(learner.getID())
                        .addPeerURLs(peerUrl)
                        .setIsLearner(true)
                        .build());
        assertThat(added.getMembersList()).hasSize(before.size() + 1).contains(learner);
        assertFails(
                () -> promoteMember(learner.getID()),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: can only promote a learner member which is in sync with leader");
        assertFails(
                () -> addLearner(before.get(0).getPeerURLs(0)),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: Peer URLs already exists");
        assertThat(removeMember(learner.getID()).getMembersList()).isEqualTo(before);
        assertFails(() -> removeMember(learner.getID()), Status.Code.NOT_FOUND, "etcdserver: member not found");
    }

    @Test
    void unknown_member_cannot_be_removed_updated_or_promoted() {
        assumeDedicatedCluster();
        String reason = "etcdserver: member not found";

        assertFails(() -> removeMember(UNKNOWN_MEMBER_ID), Status.Code.NOT_FOUND, reason);
        assertFails(() -> updatePeerUrl(UNKNOWN_MEMBER_ID, peerUrl), Status.Code.NOT_FOUND, reason);
        assertFails(() -> promoteMember(UNKNOWN_MEMBER_ID), Status.Code.NOT_FOUND, reason);
    }

    @Test
    void promoting_a_voter_is_rejected() {
        assumeDedicatedCluster();
        long leader = etcd.fetchStatus().getLeader();

        assertFails(
                () -> promoteMember(leader),
                Status.Code.FAILED_PRECONDITION,
                "etcdserver: can only promote a learner member");
    }

    @Test
    void adding_a_member_without_a_valid_peer_url_is_rejected() {
        assumeDedicatedCluster();
        String reason = "etcdserver: given member URLs are invalid";

        assertFails(() -> addLearner(), Status.Code.INVALID_ARGUMENT, reason);
        assertFails(() -> addLearner("no url"), Status.Code.INVALID_ARGUMENT, reason);
    }
}
