package io.fairlead.raft.core;

import static io.fairlead.raft.core.ClusterDiagram.parseMembers;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests membership changes (§6, dissertation §4). */
class MembershipScenariosTest {
    private static final long CHANGE = 1;

    private static String membershipChangeResult(ScriptedCluster cluster, long leader) {
        return cluster.member(leader).changes.getOrDefault(CHANGE, "in progress");
    }

    @Test
    void new_voter_comes_in_as_learner_and_is_promoted_when_it_has_caught_up() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).runUntilIdle().startNewMember(4);
        cluster.holdMessages(m -> m instanceof AppendEntriesReply && m.from() == 4);

        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4")).runUntilIdle();

        assertThat(cluster.raftServer(1).configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(cluster.raftServer(1).configuration().learners()).containsExactly(4L);
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("in progress");

        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.raftServer(1).configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(cluster.raftServer(4).configuration())
                .isEqualTo(cluster.raftServer(1).configuration());
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
    }

    @Test
    void learner_is_not_promoted_before_it_acknowledges_the_log() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1:
                2:
                3:
                4 term=1 outside:
                """).elect(1);
        cluster.member(4).diskPaused = true;

        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4")).runFor(3 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(4).lastIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
        assertThat(cluster.raftServer(1).configuration().isVoter(4)).isFalse();
    }

    /** Returns a cluster whose new member has all entries, but is still in repair mode and cannot vote. */
    private static ScriptedCluster clusterWithNewMemberInRepair() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .changeMembership(1, CHANGE, parseMembers("1 2 3 4"))
                .runUntilIdle();
        return cluster.deliver(new AppendEntriesReply(
                        4,
                        1,
                        cluster.raftServer(1).term(),
                        true,
                        cluster.raftServer(1).lastIndex(),
                        EntryId.ZERO,
                        0,
                        cluster.now(),
                        0,
                        RepairState.UNVERIFIED.toWire()))
                .runUntilIdle();
    }

    @Test
    void membership_change_aborts_if_the_new_member_dies_after_catching_up() {
        ScriptedCluster cluster = clusterWithNewMemberInRepair().runFor(12 * ScriptedCluster.TIMEOUT);
        assertThat(membershipChangeResult(cluster, 1))
                .startsWith("NO_QUORUM")
                .contains("member 4", "is not responding", "is unchanged");

        cluster.startNewMember(5)
                .changeMembership(1, 2, parseMembers("1 2 3 5"))
                .runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(1).changes).containsEntry(2L, "NONE: done");
    }

    @Test
    void membership_change_aborts_if_the_new_member_never_leaves_repair_mode() {
        ScriptedCluster cluster = clusterWithNewMemberInRepair();
        for (int beat = 0; beat < 36; beat++) {
            cluster.runFor(ScriptedCluster.TIMEOUT / 3)
                    .deliver(new HeartbeatReply(
                            4,
                            1,
                            cluster.raftServer(1).term(),
                            0,
                            cluster.now(),
                            0,
                            RepairState.UNVERIFIED.toWire(),
                            false));
        }
        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("is still unable to vote");
    }

    @Test
    void membership_change_is_rolled_back_if_the_new_member_does_not_respond() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        Configuration before = cluster.raftServer(1).configuration();

        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4")).runFor(12 * ScriptedCluster.TIMEOUT);

        assertThat(membershipChangeResult(cluster, 1))
                .startsWith("NO_QUORUM")
                .contains("member 4", "is not responding", "is unchanged");
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(before);
        assertThat(cluster.raftServer(2).configuration()).isEqualTo(before);
        assertThat(cluster.leader()).isEqualTo(1);
    }

    @Test
    void membership_change_aborts_if_the_new_member_cannot_keep_up() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(1).startNewMember(2);
        cluster.holdMessages(m -> m instanceof AppendEntriesReply && m.from() == 2);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();

        for (int round = 0; round < CatchUpTracker.MAX_ROUNDS + 3; round++) {
            cluster.runFor(2 * ScriptedCluster.TIMEOUT).propose(1);
            cluster.held.forEach(cluster::deliver);
            cluster.held.clear();
        }
        cluster.runFor(ScriptedCluster.HEARTBEAT);

        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("cannot keep up");
        assertThat(cluster.raftServer(1).configuration().contains(2)).isFalse();
    }

    @Test
    void adding_one_voter_needs_no_joint_configuration() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(1).startNewMember(2);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();

        assertThat(cluster.raftServer(2).configuration().voters()).containsExactly(1L, 2L);
        assertThat(cluster.member(1).configurations).noneMatch(words -> words.contains("+"));
        assertThat(cluster.formatLog(2)).isEqualTo(cluster.formatLog(1)).endsWith("|");
    }

    @Test
    void replacing_two_voters_enters_and_leaves_joint_consensus_automatically() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).startNewMember(4).startNewMember(5);

        cluster.changeMembership(1, CHANGE, parseMembers("1 4 5")).runUntilIdle();

        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 4 5"));
        assertThat(cluster.raftServer(4).configuration()).isEqualTo(parseMembers("1 4 5"));
        assertThat(cluster.member(1).configurations)
                .containsOnlyOnce("[1, 4, 5]+[1, 2, 3]")
                .containsOnlyOnce("[1, 4, 5] committed");
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
    }

    @Test
    void commit_in_joint_consensus_needs_both_majorities() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).startNewMember(4).startNewMember(5);
        cluster.changeMembership(1, CHANGE, parseMembers("1 4 5"));
        cluster.holdMessages(m -> m instanceof AppendEntriesReply
                && (m.from() == 4 || m.from() == 5)
                && cluster.raftServer(1).configuration().isJoint());
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(1).configuration().isJoint()).isTrue();
        long committed = cluster.raftServer(1).commitIndex();

        cluster.propose(1).runUntilIdle();
        assertThat(cluster.raftServer(1).commitIndex())
                .as("the old majority alone cannot commit")
                .isEqualTo(committed);

        cluster.healNetwork().runUntilIdle();
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 4 5"));
        assertThat(cluster.raftServer(1).commitIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
    }

    @Test
    void new_leader_leaves_a_joint_configuration_that_it_inherits() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).startNewMember(4).startNewMember(5);
        cluster.changeMembership(1, CHANGE, parseMembers("2 4 5"));
        cluster.dropMessages(m -> m instanceof AppendEntriesReply
                && cluster.raftServer(1).configuration().isJoint());
        cluster.runUntilIdle();
        assertThat(cluster.raftServer(2).configuration().isJoint()).isTrue();

        cluster.healNetwork().crash(1).elect(2);

        assertThat(cluster.raftServer(2).configuration()).isEqualTo(parseMembers("2 4 5"));
        assertThat(cluster.raftServer(4).configuration()).isEqualTo(parseMembers("2 4 5"));
        assertThat(cluster.member(2).configurations).containsOnlyOnce("[2, 4, 5] committed");
    }

    @Test
    void joint_consensus_is_left_only_once_despite_concurrent_proposals() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, CHANGE, parseMembers("1"));
        for (int i = 0; i < 20; i++) {
            cluster.propose(1);
        }
        cluster.runUntilIdle();

        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1"));
        assertThat(cluster.member(1).configurations).containsOnlyOnce("[1]");
    }

    @Test
    void voter_becomes_learner_when_the_joint_configuration_is_left() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 learners 3 4"));
        cluster.dropMessages(m -> m instanceof AppendEntries && m.to() != 2);
        Configuration joint = cluster.raftServer(1).configuration();

        assertThat(joint.isVoter(3)).isTrue();
        assertThat(joint.learners()).isEmpty();
        assertThat(joint.learnersNext()).containsExactly(3L, 4L);

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(3).configuration()).isEqualTo(parseMembers("1 2 learners 3 4"));
        assertThat(cluster.role(3)).isEqualTo("LEARNER");
    }

    @Test
    void membership_change_with_a_stale_expected_version_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        long version = cluster.raftServer(1).configurationEntryId().index();
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();

        long currentVersion = cluster.raftServer(1).configurationEntryId().index();
        cluster.member(1).runStep(core -> core.changeMembership(3, parseMembers("1 2"), 0, cluster.now()));
        assertThat(cluster.member(1).changes.get(3L)).startsWith("SUPERSEDED");
        cluster.member(1)
                .runStep(core ->
                        core.changeMembership(4, parseMembers("1 2 learners 3"), currentVersion, cluster.now()));
        assertThat(cluster.runUntilIdle().member(1).changes).containsEntry(4L, "NONE: done");
        cluster.changeMembership(1, 5, parseMembers("1 2")).runUntilIdle();

        cluster.member(1).runStep(core -> core.changeMembership(2, parseMembers("1 2 3"), version, cluster.now()));

        assertThat(cluster.member(1).changes.get(2L))
                .startsWith("SUPERSEDED")
                .contains("read the current configuration" + " and retry");
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 2"));
    }

    @Test
    void membership_change_that_would_lose_the_quorum_is_rejected() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(5).isolate(4).isolate(5).runFor(2 * ScriptedCluster.TIMEOUT);

        cluster.changeMembership(1, CHANGE, parseMembers("1 4 5"));

        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("[1, 4, 5]", "[4, 5]");
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 2 3 4 5"));
    }

    @Test
    void membership_without_voters_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(1);
        cluster.changeMembership(1, CHANGE, parseMembers("learners 1"));
        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("at least one voter");
    }

    @Test
    void membership_in_which_all_voters_have_priority_zero_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, CHANGE, configurationWithPriorities("1 2 learners 3", 0, 0, 5));
        assertThat(membershipChangeResult(cluster, 1))
                .startsWith("NO_QUORUM")
                .contains("no member could become the leader");

        cluster.changeMembership(1, 2, configurationWithPriorities("1 2 learners 3", 1, 0, 0))
                .runUntilIdle();
        assertThat(cluster.member(1).changes).containsEntry(2L, "NONE: done");
    }

    private static Configuration configurationWithPriorities(String words, int... priorities) {
        Configuration plain = parseMembers(words);
        List<Member> members = new ArrayList<>();
        for (Member member : plain.members()) {
            members.add(new Member(member.id(), member.address(), member.incarnation(), priorities[members.size()]));
        }
        return new Configuration(
                members, plain.voters(), plain.outgoingVoters(), plain.learners(), plain.learnersNext(), false, false);
    }

    @Test
    void only_the_leader_changes_the_membership() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).changeMembership(2, CHANGE, parseMembers("1 2"));
        assertThat(membershipChangeResult(cluster, 2)).startsWith("NOT_LEADER").contains("is not the leader");
    }

    @Test
    void membership_change_needs_a_quorum_of_the_current_voters() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(5)
                .isolate(3)
                .isolate(4)
                .isolate(5)
                .runFor(ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2"));
        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("[3, 4, 5]");
    }

    @Test
    void member_in_repair_does_not_count_toward_the_quorum_for_a_membership_change() {
        ScriptedCluster cluster = ScriptedCluster.of("1: 1\n2: 1\n3 doubt: 1")
                .dropMessages(ForwardProposals.class::isInstance)
                .elect(1)
                .runFor(ScriptedCluster.TIMEOUT);
        cluster.changeMembership(1, CHANGE, parseMembers("1 3"));
        assertThat(membershipChangeResult(cluster, 1)).startsWith("NO_QUORUM").contains("[3]", "in repair mode");
    }

    @Test
    void learner_is_not_promoted_before_its_addition_is_committed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).startNewMember(4);
        cluster.holdMessages(m -> m instanceof AppendEntriesReply && m.from() < 4);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4")).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(4).lastIndex())
                .isEqualTo(cluster.raftServer(1).lastIndex());
        assertThat(cluster.raftServer(1).configuration().isVoter(4)).isFalse();

        cluster.healNetwork().runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
    }

    @Test
    void second_membership_change_is_rejected_while_learners_catch_up() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4"))
                .runUntilIdle()
                .changeMembership(1, 2, parseMembers("1 2"));
        assertThat(cluster.member(1).changes.get(2L)).contains("membership change is in progress");
    }

    @Test
    void joint_configuration_is_not_left_before_it_is_committed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).dropMessages(AppendEntriesReply.class::isInstance);
        cluster.propose(1).changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();
        cluster.deliverAppendAck(2, 1, 2).deliverAppendAck(3, 1, 2);
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(2);
        assertThat(cluster.raftServer(1).configuration().isJoint()).isTrue();
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(3);
    }

    @Test
    void committed_configuration_is_reported_once() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(m -> m instanceof AppendEntriesReply);
        cluster.propose(1).changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();
        cluster.deliver(new Heartbeat(1, 2, 1, 2, 0, cluster.now()));
        assertThat(cluster.raftServer(2).commitIndex()).isEqualTo(2);
        assertThat(cluster.member(2).configurations).doesNotContain("[1, 2] committed");

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT).propose(1).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(2).configurations).containsOnlyOnce("[1, 2] committed");
    }

    @Test
    void truncating_ordinary_entries_reports_no_configuration_change() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 2\n2: 1 1 1\n3 term=2: 1")
                .elect(1)
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.formatLog(2)).isEqualTo("1 2 3 |");
        assertThat(cluster.member(2).configurations).isEmpty();
    }

    @Test
    void membership_change_waits_for_a_slow_new_member() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startNewMember(4)
                .holdMessages(m -> m instanceof AppendEntriesReply && m.from() == 4);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3 4")).runFor(8 * ScriptedCluster.TIMEOUT);
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("in progress");
        cluster.healNetwork().runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
    }

    @Test
    void concurrent_membership_change_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.dropMessages(AppendEntries.class::isInstance);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2"));
        long last = cluster.raftServer(1).lastIndex();

        cluster.changeMembership(1, 2, parseMembers("1 3"));

        assertThat(cluster.member(1).changes.get(2L)).contains("membership change is in progress");
        assertThat(cluster.raftServer(1).lastIndex()).isEqualTo(last);
    }

    /** Covers the bug in single-server membership changes that Ongaro reported in 2015. */
    @Test
    void membership_change_is_rejected_until_the_leader_commits_in_its_term() {
        ScriptedCluster cluster = ScriptedCluster.of(4);
        cluster.dropMessages(AppendEntries.class::isInstance).elect(1);

        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3"));

        assertThat(membershipChangeResult(cluster, 1)).contains("has not committed an entry of its term");
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 2 3 4"));
    }

    @Test
    void requesting_the_current_membership_succeeds_and_allows_later_changes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, 1, parseMembers("1 2 3")).runUntilIdle();
        cluster.changeMembership(1, 2, parseMembers("1 2 3")).runUntilIdle();
        cluster.changeMembership(1, 3, parseMembers("1 2")).runUntilIdle();

        assertThat(cluster.member(1).changes.values()).containsOnly("NONE: done");
        assertThat(cluster.raftServer(2).configuration()).isEqualTo(parseMembers("1 2"));
    }

    @Test
    void removing_an_unresponsive_voter_commits_blocked_entries() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2)
                .isolate(2)
                .runFor(ScriptedCluster.TIMEOUT / 2)
                .propose(1)
                .runUntilIdle();
        assertThat(cluster.formatLog(1)).isEqualTo("1 | 1");

        cluster.changeMembership(1, CHANGE, parseMembers("1")).runUntilIdle();

        assertThat(cluster.formatLog(1)).isEqualTo("1 1 1 |");
        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
    }

    @Test
    void removing_an_unresponsive_voter_completes_blocked_reads() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2)
                .isolate(2)
                .runFor(ScriptedCluster.TIMEOUT / 2)
                .startRead(1, 7)
                .runUntilIdle();
        assertThat(cluster.member(1).reads).isEmpty();

        cluster.changeMembership(1, CHANGE, parseMembers("1")).runUntilIdle();

        assertThat(cluster.member(1).reads).containsKey(7L);
    }

    @Test
    void leader_can_remove_itself_from_a_two_member_group() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2);

        cluster.changeMembership(1, CHANGE, parseMembers("2")).runUntilIdle().runFor(3 * ScriptedCluster.TIMEOUT);

        assertThat(membershipChangeResult(cluster, 1)).isEqualTo("NONE: done");
        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.raftServer(2).configuration()).isEqualTo(parseMembers("2"));
    }

    @Test
    void leader_that_is_being_removed_does_not_count_toward_the_quorum() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.dropMessages(m -> m instanceof AppendEntriesReply && m.from() == 3);

        cluster.changeMembership(1, CHANGE, parseMembers("2 3")).runUntilIdle();
        assertThat(cluster.raftServer(1).commitIndex())
                .as("the new voters 2 and 3 must both acknowledge")
                .isEqualTo(1);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
    }

    @Test
    void removed_leader_transfers_leadership_and_never_campaigns() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, CHANGE, parseMembers("2 3")).runUntilIdle();

        assertThat(cluster.sentMessages(TimeoutNow.class)).hasSize(1);
        assertThat(cluster.leader()).isIn(2L, 3L);
        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        cluster.clearSentMessages().runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sent).noneMatch(m -> m.from() == 1 && m instanceof Heartbeat);
        assertThat(cluster.sentMessages(RequestPreVote.class)).noneMatch(m -> m.from() == 1);
        cluster.propose(1);
        assertThat(cluster.raftServer(2).commitIndex())
                .isEqualTo(cluster.raftServer(3).commitIndex());
    }

    @Test
    void removed_member_gets_no_messages_after_learning_of_its_removal() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();

        assertThat(cluster.raftServer(3).configuration()).isEqualTo(parseMembers("1 2"));
        assertThat(cluster.member(3).configurations).contains("[1, 2] committed");
        cluster.runFor(ScriptedCluster.HEARTBEAT).clearSentMessages().runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sent).noneMatch(m -> m.to() == 3 || m.from() == 3);
    }

    @Test
    void member_unaware_of_its_removal_does_not_disrupt_the_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .isolate(3)
                .changeMembership(1, CHANGE, parseMembers("1 2"))
                .runUntilIdle()
                .runFor(5 * ScriptedCluster.TIMEOUT);
        cluster.healNetwork();
        long term = cluster.raftServer(1).term();

        for (int i = 0; i < 20; i++) {
            cluster.runFor(ScriptedCluster.HEARTBEAT).expireTimer(3).runUntilIdle();
        }

        assertThat(cluster.raftServer(1).term()).isEqualTo(term);
        assertThat(cluster.role(1)).isEqualTo("LEADER");
        assertThat(cluster.raftServer(3).describeDiagnostics(cluster.now()))
                .contains("member 1 rejected the vote request: this member is not in the group, or was removed"
                        + " from it");
    }

    @Test
    void learner_that_does_not_know_of_its_promotion_votes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2).startNewMember(3);
        cluster.dropMessages(m -> m.to() == 3
                && m instanceof AppendEntries append
                && append.entries().stream().anyMatch(entry -> entry.index() > 2));
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3")).runUntilIdle();
        assertThat(cluster.raftServer(2).configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(cluster.raftServer(3).configuration().isVoter(3)).isFalse();

        cluster.healNetwork().crash(1).elect(2);

        assertThat(cluster.raftServer(3).configuration().isVoter(3)).isTrue();
    }

    @Test
    void configuration_is_active_before_it_is_committed_or_applied() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        cluster.member(2).applyPaused = true;
        cluster.changeMembership(1, CHANGE, parseMembers("1 2"))
                .runUntilIdle()
                .crash(3)
                .crash(1);

        cluster.expireTimer(2); // A member with unapplied entries lets the others campaign first.
        cluster.expireTimer(2).runUntilIdle();
        assertThat(cluster.role(2))
                .as("member 2 also needs the vote of member 1")
                .isEqualTo("PRE_CANDIDATE");
        assertThat(cluster.raftServer(2).configuration()).isEqualTo(parseMembers("1 2"));
    }

    @Test
    void truncated_configuration_is_rolled_back() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(1);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2"));
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 2"));

        cluster.elect(2).healNetwork().runFor(2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("1 2 3"));
        assertThat(membershipChangeResult(cluster, 1)).startsWith("NOT_LEADER");
    }

    @Test
    void member_campaigns_again_after_its_removal_entry_is_truncated() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(5);
        cluster.dropMessages(m -> m instanceof AppendEntries && m.to() != 5)
                .changeMembership(1, CHANGE, parseMembers("1 2 3 4"))
                .runUntilIdle()
                .crash(1);
        assertThat(cluster.raftServer(5).configuration()).isEqualTo(parseMembers("1 2 3 4"));

        cluster.healNetwork().elect(2).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(5).configurations).last().isEqualTo("[1, 2, 3, 4, 5] committed");
        assertThat(cluster.isolate(5).runFor(3 * ScriptedCluster.TIMEOUT).role(5))
                .isEqualTo("PRE_CANDIDATE");
    }

    /** The promotion is the last message that the learner receives, so it must start the election timer. */
    @Test
    void promoted_learner_campaigns_when_the_leader_fails() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2:\n3 learner:").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2 3"))
                .dropMessages(m -> m.to() == 3 && !(m instanceof AppendEntries append && hasEntries(append)))
                .runUntilIdle()
                .crash(1)
                .crash(2);
        assertThat(cluster.raftServer(3).configuration()).isEqualTo(parseMembers("1 2 3"));

        assertThat(cluster.runFor(3 * ScriptedCluster.TIMEOUT).role(3)).isEqualTo("PRE_CANDIDATE");
    }

    private static boolean hasEntries(AppendEntries append) {
        return !append.entries().isEmpty();
    }

    @Test
    void member_can_be_demoted_and_promoted_repeatedly() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (int i = 0; i < 5; i++) {
            cluster.changeMembership(1, CHANGE, parseMembers("1 2 learners 3")).runUntilIdle();
            assertThat(cluster.role(3)).isEqualTo("LEARNER");
            cluster.changeMembership(1, CHANGE, parseMembers("1 2 3"))
                    .runUntilIdle()
                    .propose(1)
                    .runFor(ScriptedCluster.HEARTBEAT);
            assertThat(cluster.formatLog(3)).isEqualTo(cluster.formatLog(1));
        }
        assertThat(cluster.raftServer(3).configuration()).isEqualTo(parseMembers("1 2 3"));
    }

    @Test
    void leader_does_not_step_down_immediately_if_a_new_voter_is_unreachable() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(1).startNewMember(2);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();
        cluster.isolate(2).runFor(ScriptedCluster.TIMEOUT - ScriptedCluster.HEARTBEAT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        cluster.runFor(3 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isNotEqualTo("LEADER");
    }

    /** A member that is added again may have a new disk. */
    @Test
    void replication_progress_is_reset_when_a_member_is_added_again() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(4).propose(1).runUntilIdle().isolate(4);
        cluster.changeMembership(1, 1, parseMembers("1 2 3")).runUntilIdle();
        Progress removed = cluster.member(1).progressOf(4);
        Progress remaining = cluster.member(1).progressOf(2);
        long removedAt = removed.removalIndex;
        assertThat(removedAt).isEqualTo(3);

        cluster.changeMembership(1, 2, parseMembers("1 2 3 learners 5")).runUntilIdle();
        assertThat(cluster.member(1).progressOf(4).removalIndex).isEqualTo(removedAt);

        cluster.changeMembership(1, 3, parseMembers("1 2 3 4 learners 5"));
        assertThat(cluster.member(1).progressOf(4).isBeingRemoved()).isFalse();
        assertThat(cluster.member(1).progressOf(4).matchIndex()).isZero();
        assertThat(cluster.member(1).progressOf(2)).isSameAs(remaining);
    }

    @Test
    void unresponsive_removed_member_gets_heartbeats_for_a_grace_period() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(4).isolate(4).holdMessages(AppendEntriesReply.class::isInstance);
        cluster.changeMembership(1, 1, parseMembers("1 2 3"))
                .runFor(6 * ScriptedCluster.TIMEOUT)
                .clearSentMessages()
                .runFor(ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(Heartbeat.class, 4)).as("not committed").isNotEmpty();

        cluster.healNetwork()
                .isolate(4)
                .runFor(3 * ScriptedCluster.TIMEOUT)
                .clearSentMessages()
                .runFor(ScriptedCluster.TIMEOUT / 2);
        assertThat(cluster.sentMessages(Heartbeat.class, 4)).isNotEmpty();
        cluster.runFor(ScriptedCluster.TIMEOUT).clearSentMessages().runFor(2 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.sentMessages(Heartbeat.class, 4)).isEmpty();
    }

    @Test
    void member_considers_itself_removed_only_after_the_removal_commits() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(AppendEntriesReply.class::isInstance);
        cluster.changeMembership(1, CHANGE, parseMembers("1 2")).runUntilIdle();
        assertThat(cluster.raftServer(3).configuration()).isEqualTo(parseMembers("1 2"));
        assertThat(cluster.raftServer(3).isRemoved()).isFalse();

        cluster.healNetwork().runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(3).isRemoved()).isTrue();
        cluster.member(3).snapshotAndCompactLog(cluster.raftServer(3).lastIndex());
        assertThat(cluster.raftServer(3).isRemoved())
                .as("still removed after compaction")
                .isTrue();
    }

    /** A removed member waits five election timeouts before it reports its removal, in case a leader adds it again. */
    @Test
    void removal_is_reported_after_a_grace_period_without_leader_contact() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4)
                .changeMembership(1, 1, parseMembers("1 2 3"))
                .runUntilIdle();
        cluster.runFor(5 * ScriptedCluster.TIMEOUT - ScriptedCluster.HEARTBEAT);
        assertThat(cluster.member(4).removedBy).isEmpty();
        cluster.runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(4).removedBy).containsExactly(0L);
    }

    @Test
    void removed_follower_reports_its_removal() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3")).runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(4).removedBy).hasSize(1);
        assertThat(cluster.raftServer(4).describeDiagnostics(cluster.now()))
                .first()
                .asString()
                .contains("was removed from the group");
    }

    @Test
    void leader_that_removes_itself_reports_its_removal() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("2 3 4")).runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(1).removedBy).hasSize(1);
    }

    @Test
    void removal_is_not_reported_if_the_member_is_soon_added_again() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4);
        cluster.changeMembership(1, 1, parseMembers("1 2 3")).runUntilIdle().runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(4).configuration()).isEqualTo(parseMembers("1 2 3"));
        cluster.changeMembership(1, 2, parseMembers("1 2 3 4")).runFor(4 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(4).removedBy).isEmpty();
        assertThat(cluster.raftServer(4).isRemoved()).isFalse();
    }

    @Test
    void member_removed_during_a_partition_is_notified_when_it_reconnects() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).isolate(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3")).runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(4).removedBy).isEmpty();

        cluster.healNetwork().runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(4).removedBy).containsExactly(1L);
    }

    @Test
    void removal_notice_is_accepted_only_from_the_leader_of_the_current_term() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).isolate(4).expireTimer(4);
        cluster.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.LEADER_ALIVE, 1));
        cluster.deliver(new RequestPreVoteReply(2, 4, 1, Refusal.REMOVED, 1));
        cluster.deliver(new RequestPreVoteReply(1, 4, 0, Refusal.REMOVED, 1));
        assertThat(cluster.raftServer(4).isRemoved()).isFalse();
        assertThat(cluster.member(4).removedBy).isEmpty();

        cluster.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.REMOVED, 1));
        cluster.deliver(new RequestPreVoteReply(1, 4, 1, Refusal.REMOVED, 1));
        assertThat(cluster.raftServer(4).isRemoved()).isTrue();
        assertThat(cluster.member(4).removedBy).containsExactly(1L);
        assertThat(cluster.raftServer(4).nextDeadlineNanos())
                .as("a removed member rarely campaigns")
                .isGreaterThanOrEqualTo(cluster.now() + 64 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void removal_is_not_reported_for_a_member_that_never_was_a_voter() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).startNewMember(4);
        cluster.deliver(new RequestPreVoteReply(1, 4, 0, Refusal.REMOVED, 1));
        assertThat(cluster.member(4).removedBy).isEmpty();
    }

    /** The entry that adds the member is lost in a leader change. The next leader may still add it. */
    @Test
    void new_member_whose_addition_was_lost_is_not_reported_as_removed() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).startNewMember(4);
        cluster.cutLink(1, 2)
                .cutLink(1, 3)
                .changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3 4"))
                .runFor(5 * ScriptedCluster.TIMEOUT);
        cluster.healNetwork().runFor(10 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(2).configuration().contains(4)).isFalse();
        assertThat(cluster.member(4).removedBy).isEmpty();
    }

    @Test
    void proposals_from_a_removed_member_are_rejected() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2 3"))
                .propose(4)
                .runUntilIdle();

        assertThat(cluster.member(4).rejectedProposals.values()).containsExactly(Refusal.REMOVED);
    }

    /** Only the removed member has the newest configuration entry (dissertation §4.2.2, figure 4.6). */
    @Test
    void member_with_an_uncommitted_removal_can_campaign_and_finish_the_change() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2).isolate(2);
        cluster.changeMembership(1, CHANGE, parseMembers("2")).runUntilIdle().restart(1);
        assertThat(cluster.raftServer(1).configuration()).isEqualTo(parseMembers("2"));

        cluster.healNetwork().expireTimer(1).runUntilIdle().runFor(3 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(2).configuration()).isEqualTo(parseMembers("2"));
        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.formatLog(2)).endsWith("|");
    }

    @Test
    void joint_configuration_without_auto_leave_stays_and_blocks_other_changes() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        Configuration all = ClusterDiagram.parseMembers("1 2 3");
        Configuration joint = new Configuration(
                all.members(),
                new TreeSet<>(List.of(1L, 2L)),
                all.voters(),
                new TreeSet<>(),
                new TreeSet<>(),
                false,
                false);
        for (long id = 1; id <= 3; id++) {
            cluster.member(id).base = new ConfigurationAt(EntryId.ZERO, joint);
            cluster.restart(id);
        }
        QuiescenceScenariosTest.markAllNodesReachable(cluster);
        assertThat(cluster.elect(1)
                        .runFor(10 * ScriptedCluster.TIMEOUT)
                        .raftServer(1)
                        .isQuiesced())
                .isFalse();

        cluster.changeMembership(1, 7, all);

        assertThat(cluster.raftServer(1).configuration()).isEqualTo(joint);
        assertThat(cluster.member(1).changes.get(7L)).contains("another membership change is in progress");
    }

    @Test
    void promotion_waits_for_the_slowest_responsive_learner() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .startNewMember(4)
                .startNewMember(5)
                .dropMessages(m -> m instanceof AppendEntries && m.to() == 5);
        cluster.changeMembership(1, 7, ClusterDiagram.parseMembers("1 2 3 4 5")).runFor(20 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(1).changes).isEmpty();

        cluster.healNetwork().runFor(ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(1).changes.get(7L)).isEqualTo("NONE: done");
    }

    @Test
    void aborted_promotion_appends_no_entries() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2:\n3:\n4 learner:").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        cluster.crash(4).propose(1).runUntilIdle();

        cluster.changeMembership(1, 7, ClusterDiagram.parseMembers("1 2 3 4")).runFor(12 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.member(1).changes.get(7L)).contains("is not responding");
        assertThat(cluster.formatLog(1)).isEqualTo("1 1 |");
    }

    @Test
    void membership_change_continues_as_soon_as_the_leaders_own_sync_completes() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(1).startNewMember(2);
        cluster.member(1).diskPaused = true;
        cluster.changeMembership(1, 7, ClusterDiagram.parseMembers("1 2")).runUntilIdle();

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();

        assertThat(cluster.member(1).changes.get(7L)).isEqualTo("NONE: done");
    }

    @Test
    void compaction_discards_old_configurations() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .changeMembership(1, 7, ClusterDiagram.parseMembers("1 2"))
                .runUntilIdle()
                .propose(1)
                .runUntilIdle();

        cluster.member(1).snapshotAndCompactLog(3);

        assertThat(cluster.raftServer(1).configurationAt(1).configuration())
                .isEqualTo(ClusterDiagram.parseMembers("1 2"));
    }

    @Test
    void removed_member_stops_its_timer_after_the_grace_period() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .changeMembership(1, 7, ClusterDiagram.parseMembers("1 2"))
                .runUntilIdle()
                .isolate(3)
                .clearSentMessages();
        assertThat(cluster.raftServer(3).isRemoved()).isTrue();
        assertThat(cluster.runFor(10 * ScriptedCluster.TIMEOUT).member(3).removedBy)
                .hasSize(1);

        assertThat(cluster.sent).noneMatch(message -> message.from() == 3);
        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void member_restarted_after_its_removal_waits_without_campaigning() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .changeMembership(1, 7, ClusterDiagram.parseMembers("1 2"))
                .runUntilIdle()
                .isolate(3);
        cluster.member(3).hardState = new HardState(1, 1, 2);

        cluster.restart(3).clearSentMessages();

        assertThat(cluster.raftServer(3).nextDeadlineNanos()).isEqualTo(cluster.now() + 5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.expireTimer(3).sent).isEmpty();
    }

    @Test
    void removed_leader_sends_the_commit_index_before_stepping_down() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).dropMessages(TimeoutNow.class::isInstance);

        cluster.changeMembership(1, 7, ClusterDiagram.parseMembers("2 3")).runUntilIdle();

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.formatLog(2)).isEqualTo("1 1 |");
    }

    @Test
    void removed_leader_steps_down_even_without_a_successor() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(2)
                .isolate(2)
                .changeMembership(1, 7, ClusterDiagram.parseMembers("2"))
                .runUntilIdle();

        cluster.deliver(new AppendEntriesReply(
                2, 1, 1, true, 2, EntryId.ZERO, 0, cluster.now(), 0, RepairState.RESYNCING.toWire()));

        assertThat(cluster.role(1)).isEqualTo("FOLLOWER");
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();
    }

    @Test
    void learner_does_not_campaign_during_an_uncommitted_membership_change() {
        ScriptedCluster cluster =
                ScriptedCluster.of("1:\n2:\n3:\n4 learner:").elect(1).runFor(ScriptedCluster.HEARTBEAT);

        cluster.dropMessages(AppendEntriesReply.class::isInstance)
                .changeMembership(1, 7, ClusterDiagram.parseMembers("1 2 learners 4"))
                .runUntilIdle();

        assertThat(cluster.formatLog(4)).isEqualTo("1 | 1");
        assertThat(cluster.raftServer(4).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }
}
