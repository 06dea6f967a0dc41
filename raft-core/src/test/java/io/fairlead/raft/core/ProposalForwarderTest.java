package io.fairlead.raft.core;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a forwarded proposal is appended at most once, and is rejected only if it was certainly never appended.
 */
class ProposalForwarderTest {
    private final List<RaftMessage> sent = new ArrayList<>();

    /** Starts a member, forwards it a proposal for the leader of term 4, and returns its responses. */
    private List<RaftMessage> forwardProposalToRestartedMember(long restoredTerm, RepairState repairState) {
        RaftServer member = new RaftServer(
                new ServerSettings(
                        1, CoreCluster.TIMEOUT, CoreCluster.TIMEOUT / 3, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
                new RestoredState(
                        new HardState(restoredTerm, 0, 0),
                        EntryId.ZERO,
                        EntryId.ZERO,
                        List.of(),
                        List.of(new ConfigurationAt(
                                EntryId.ZERO,
                                Configuration.ofVoters(
                                        List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"))))),
                        List.of(),
                        0,
                        repairState,
                        false),
                7,
                0,
                new NoOpOutbox() {
                    @Override
                    public void send(RaftMessage message) {
                        sent.add(message);
                    }
                });
        member.onMessage(new ForwardProposals(2, 1, 4, 99, 1, List.of(newProposal(22, 1))), 0);
        member.flush(0);
        return sent.stream().filter(ForwardProposalsReply.class::isInstance).toList();
    }

    @Test
    void restarted_member_rejects_proposals_for_a_term_it_cannot_have_led() {
        assertThat(forwardProposalToRestartedMember(3, RepairState.INTACT)).hasSize(1);
    }

    @Test
    void restarted_member_ignores_proposals_for_a_term_it_may_have_led() {
        assertThat(forwardProposalToRestartedMember(4, RepairState.INTACT)).isEmpty();
    }

    /** A wrong rejection would make the sender retry, and the command would be applied twice. */
    @Test
    void member_that_lost_its_disk_ignores_forwarded_proposals() {
        assertThat(forwardProposalToRestartedMember(0, RepairState.UNVERIFIED)).isEmpty();
        assertThat(forwardProposalToRestartedMember(2, RepairState.IN_DOUBT)).isEmpty();
    }

    private static Entry newProposal(long source, long sequence) {
        return Entry.proposal(EntryKind.COMMAND, source, sequence, ByteBuffer.allocate(8));
    }

    /** Returns a proposal that the given process run of member 2 forwards to member 1. */
    static ForwardProposals forwardedProposal(long processRun, long leaderTerm) {
        return new ForwardProposals(2, 1, leaderTerm, processRun, 1, List.of(newProposal(1000 + processRun, 1)));
    }

    /** The proposal was appended in its term, so a rejection would cause a second copy. */
    @Test
    void duplicate_proposal_from_a_pruned_term_is_neither_appended_nor_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .deliver(forwardedProposal(7, 1))
                .runUntilIdle()
                .elect(2)
                .elect(1);
        for (long processRun = 100; processRun < 400; processRun++) {
            cluster.deliver(forwardedProposal(processRun, cluster.raftServer(1).term()));
        }
        cluster.runUntilIdle().clearSentMessages();
        long before = cluster.raftServer(1).lastIndex();

        cluster.deliver(forwardedProposal(7, 1));

        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before);
        assertThat(cluster.sentMessages(ForwardProposalsReply.class)).isEmpty();
    }

    @Test
    void duplicate_proposal_in_the_same_term_is_detected_after_many_other_senders() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (long processRun = 100; processRun < 400; processRun++) {
            cluster.deliver(forwardedProposal(processRun, 1));
        }
        long before = cluster.raftServer(1).lastIndex();

        cluster.deliver(forwardedProposal(100, 1));

        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before);
    }

    @Test
    void everything_that_a_follower_forwards_is_appended_once() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .clearSentMessages()
                .propose(2)
                .propose(2)
                .runUntilIdle();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(3);
        assertThat(cluster.sentMessages(ForwardProposalsReply.class)).isEmpty();

        cluster.sentMessages(ForwardProposals.class).forEach(cluster::deliver);
        assertThat(cluster.raftServer(1).lastIndex())
                .as("after duplicate delivery")
                .isEqualTo(3);
    }

    @Test
    void proposal_forwarded_to_an_earlier_leader_is_rejected() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).elect(2).elect(1).clearSentMessages();
        long before = cluster.raftServer(1).lastIndex();

        cluster.deliver(forwardedProposal(7, 2));

        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(before);
        assertThat(cluster.sentMessages(ForwardProposalsReply.class))
                .singleElement()
                .satisfies(reply -> assertThat(reply.refusal()).isEqualTo(Refusal.NOT_LEADER));
    }

    @Test
    void rejections_of_forwarded_proposals_are_grouped_by_proposer() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).clearSentMessages();
        cluster.deliver(new ForwardProposals(
                3,
                2,
                1,
                7,
                1,
                List.of(newProposal(70, 1), newProposal(70, 2), newProposal(80, 1), newProposal(70, 3))));

        assertThat(cluster.sentMessages(ForwardProposalsReply.class))
                .containsExactly(
                        new ForwardProposalsReply(2, 3, 70, List.of(1L, 2L), Refusal.NOT_LEADER),
                        new ForwardProposalsReply(2, 3, 80, List.of(1L), Refusal.NOT_LEADER),
                        new ForwardProposalsReply(2, 3, 70, List.of(3L), Refusal.NOT_LEADER));
    }

    @Test
    void proposal_queued_for_forwarding_is_rejected_if_the_member_becomes_leader() {
        ScriptedCluster cluster = ScriptedCluster.of(1).expireTimer(1);
        cluster.raftServer(1).propose(newProposal(1, 5), cluster.now());
        cluster.runUntilIdle();

        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.member(1).rejectedProposals).containsExactly(entry(5L, Refusal.NOT_LEADER));
    }

    @Test
    void hundreds_of_follower_restarts_cause_no_election() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (long processRun = 1; processRun <= 300; processRun++) {
            cluster.deliver(forwardedProposal(processRun, 1));
        }
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(301);
    }
}
