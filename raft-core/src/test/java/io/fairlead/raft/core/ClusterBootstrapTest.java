package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.deliverVoteRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Tests that a member with an empty disk bootstraps a cluster only if none exists yet (ADR 0008). */
class ClusterBootstrapTest {
    private static final long SECOND = 1_000 * CoreCluster.MILLIS;

    private final CoreCluster cluster = new CoreCluster(1, 3);

    @Test
    void bootstrap_waits_until_all_voters_are_running() {
        cluster.node(3).crash();
        cluster.runFor(5 * SECOND);

        assertThat(cluster.node(1).server.repairState()).isEqualTo(RepairState.UNVERIFIED);
        assertThat(cluster.node(1).server.leader()).isZero();
        assertThat(cluster.node(1).missingBootstrapVoters).containsExactly(3L);
        assertThat(cluster.node(1).server.describeDiagnostics(cluster.now))
                .contains("bootstrapping the cluster requires all voters to be running at the same time: waiting for"
                        + " members [3]");

        cluster.node(3).start();
        cluster.awaitLeader();
        cluster.runFor(SECOND);
        assertThat(cluster.nodes.values()).allMatch(node -> node.repairState == RepairState.INTACT);
    }

    @Test
    void two_members_with_empty_logs_cannot_bootstrap_an_existing_cluster_again() {
        while (cluster.node(3).repairState != RepairState.INTACT) {
            cluster.runFor(CoreCluster.MILLIS / 2);
        }
        cluster.isolate(3);
        CoreCluster.Node leader = cluster.awaitLeader();
        leader.propose(42);
        cluster.runFor(SECOND);
        CoreCluster.Node other = cluster.node(3 - leader.id);
        assertThat(leader.state).isEqualTo(other.state).containsExactly(42L);
        assertThat(cluster.node(3).server.lastIndex()).isZero();

        other.crash();
        other.wipeDisk();
        leader.crash();
        other.start();
        cluster.healNetwork();
        cluster.runFor(10 * SECOND);
        assertThat(cluster.node(3).server.leader()).isZero();
        assertThat(other.server.leader()).isZero();

        leader.start();
        cluster.awaitLeader();
        cluster.runFor(SECOND);
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.repairState == RepairState.INTACT && node.state.equals(List.of(42L)));
    }

    private CoreCluster.Node addMemberWithVoterList(long id, long... voters) {
        List<Member> members = new ArrayList<>();
        for (long voter : voters) {
            members.add(Member.of(voter, "n" + voter));
        }
        CoreCluster.Node member = cluster.new Node(id, Configuration.ofVoters(members));
        cluster.nodes.put(id, member);
        return member;
    }

    /** Member 4 is started in place of member 3. Members 1 and 2 must not end up in two clusters. */
    @Test
    void member_with_a_different_voter_list_cannot_join_the_bootstrap() {
        cluster.node(3).crash();
        CoreCluster.Node other = addMemberWithVoterList(4, 1, 2, 4);
        other.start();
        cluster.runFor(5 * SECOND);

        assertThat(other.repairState).isEqualTo(RepairState.UNVERIFIED);
        assertThat(other.server.describeDiagnostics(cluster.now))
                .anyMatch(line -> line.startsWith("member 1 was started with the voters [1, 2, 3]"));

        cluster.node(3).start();
        cluster.awaitLeader();
        cluster.runFor(5 * SECOND);
        assertThat(cluster.node(3).repairState).isEqualTo(RepairState.INTACT);
        assertThat(other.repairState).isEqualTo(RepairState.UNVERIFIED);
    }

    /** Member 3 responds to the bootstrap probes, and restarts with other voters before its own bootstrap finishes. */
    @Test
    void repaired_member_uses_the_configuration_in_the_log_instead_of_its_settings() {
        cluster.filter = message -> message.to() != 3 || !(message instanceof RollCallReply);
        cluster.awaitLeader();
        cluster.node(3).crash();
        assertThat(cluster.node(3).repairState).isEqualTo(RepairState.UNVERIFIED);
        CoreCluster.Node restarted = addMemberWithVoterList(3, 3, 4, 5);
        restarted.start();
        cluster.runFor(5 * SECOND);

        assertThat(restarted.repairState).isEqualTo(RepairState.INTACT);
        assertThat(restarted.server.configuration().voters()).containsExactly(1L, 2L, 3L);
    }

    /** Granting this vote could merge two clusters that were bootstrapped with different voters. */
    @Test
    void unknown_candidate_with_an_empty_log_is_rejected() {
        ScriptedCluster scripted = ScriptedCluster.of("1:\n2:\n3:\n4 outside:");
        assertThat(deliverVoteRequest(scripted, new RequestPreVote(4, 1, 1, EntryId.ZERO)))
                .isEqualTo(Refusal.REMOVED);
        assertThat(deliverVoteRequest(scripted, new RequestVote(4, 1, 1, EntryId.ZERO, false)))
                .isEqualTo(Refusal.REMOVED);
    }

    // The remaining tests mostly use a single core, and supply the responses of its peers.

    private final List<RaftMessage> sent = new ArrayList<>();
    private final List<PersistBatch> written = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<String> reportedMissingVoters = new ArrayList<>();
    private final RaftServer server = new RaftServer(
            new ServerSettings(
                    1, CoreCluster.TIMEOUT, CoreCluster.TIMEOUT / 3, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
            new RestoredState(
                    HardState.INITIAL,
                    EntryId.ZERO,
                    EntryId.ZERO,
                    List.of(),
                    List.of(new ConfigurationAt(
                            EntryId.ZERO,
                            Configuration.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"))))),
                    List.of(),
                    0,
                    RepairState.UNVERIFIED,
                    true),
            7,
            0,
            new NoOpOutbox() {
                @Override
                public void send(RaftMessage message) {
                    sent.add(message);
                }

                @Override
                public void persist(PersistBatch batch) {
                    written.add(batch);
                }

                @Override
                public void onBootstrapWaiting(SortedSet<Long> missingVoters) {
                    reportedMissingVoters.add(missingVoters.toString());
                }

                @Override
                public void onBootstrapMismatch(long member, String reason) {
                    differences.add(member + " " + reason);
                }
            });

    /** Responds to the pending bootstrap probes for members 2 and 3, reporting empty logs. */
    private void respondToProbes(long processRunOf2, long processRunOf3, long termOf2) {
        server.flush(0);
        List<RaftMessage> calls = List.copyOf(sent);
        sent.clear();
        for (RaftMessage message : calls) {
            if (message instanceof RollCall call) {
                server.onMessage(
                        call.to() == 2
                                ? new RollCallReply(2, 1, call.call(), processRunOf2, termOf2, true)
                                : new RollCallReply(3, 1, call.call(), processRunOf3, 0, true),
                        0);
            }
        }
        server.flush(0);
    }

    @Test
    void voter_restart_between_bootstrap_probes_requires_another_round() {
        respondToProbes(22, 33, 0);
        respondToProbes(22, 44, 0);
        assertThat(written).isEmpty();
        respondToProbes(22, 44, 0);
        assertThat(written)
                .singleElement()
                .satisfies(batch -> assertThat(batch.endsRepair()).isTrue());
    }

    @Test
    void bootstrap_finishes_only_after_a_vote_in_the_highest_reported_term_is_durable() {
        respondToProbes(22, 33, 5);
        respondToProbes(22, 33, 5);

        assertThat(written.get(0).hardState()).isEqualTo(new HardState(5, 1, 0));
        assertThat(server.repairState()).isEqualTo(RepairState.UNVERIFIED);
        server.onPersisted(written.get(0).number() - 1, 0);
        assertThat(server.repairState()).as("an earlier write").isEqualTo(RepairState.UNVERIFIED);
        server.onPersisted(written.get(0).number(), 0);
        assertThat(server.repairState()).isEqualTo(RepairState.INTACT);
    }

    @Test
    void bootstrap_is_abandoned_if_a_voter_already_has_a_log() {
        respondToProbes(22, 33, 0);
        server.flush(0);
        RollCall call = (RollCall) sent.get(0);
        server.onMessage(new RollCallReply(2, 1, call.call(), 22, 1, false), 0);
        server.onMessage(new RollCallReply(3, 1, call.call(), 33, 1, true), 0);
        server.flush(0);

        assertThat(written).isEmpty();
        assertThat(server.describeDiagnostics(0))
                .anyMatch(line -> line.startsWith("this member is in repair mode (UNVERIFIED)"));
    }

    private long flushAndGetProbeId() {
        server.flush(0);
        RollCall probe = (RollCall) sent.get(sent.size() - 1);
        return probe.call();
    }

    @Test
    void lease_setting_mismatch_blocks_bootstrap_and_is_reported_once() {
        Configuration withLeases =
                ClusterDiagram.parse("1 lease:\n2:\n3:").get(0).configuration();
        for (int round = 0; round < 3; round++) {
            long call = flushAndGetProbeId();
            server.onMessage(new RollCallReply(2, 1, call, 22, 0, true, withLeases), 0);
            server.onMessage(new RollCallReply(3, 1, call, 33, 0, true), 0);
        }
        server.flush(0);
        assertThat(written).isEmpty();
        assertThat(differences).containsExactly("2 was started with leader leases, but this member without them");
    }

    /** The second round of bootstrap probes needs new responses, to prove that all logs were empty at the same time. */
    @Test
    void duplicate_bootstrap_responses_do_not_count_for_the_next_round() {
        long first = flushAndGetProbeId();
        for (int repeated = 0; repeated < 3; repeated++) {
            server.onMessage(new RollCallReply(2, 1, first, 22, 0, true), 0);
            server.onMessage(new RollCallReply(3, 1, first, 33, 0, true), 0);
            server.flush(0);
        }
        assertThat(written).isEmpty();
        assertThat(flushAndGetProbeId()).isNotEqualTo(first);
    }

    @Test
    void bootstrap_response_from_a_non_voter_is_ignored() {
        server.onMessage(new RollCallReply(9, 1, flushAndGetProbeId(), 99, 8, true), 0);
        respondToProbes(22, 33, 0);
        respondToProbes(22, 33, 0);
        assertThat(written).hasSize(1);
        assertThat(server.term()).as("the term of a non-voter is ignored").isEqualTo(1);
    }

    @Test
    void member_that_lost_its_log_does_not_report_it_as_empty() {
        ScriptedCluster scripted = ScriptedCluster.of("1:\n2:\n3 lost term=1:").clearSentMessages();
        scripted.deliver(new RollCall(1, 2, 5)).deliver(new RollCall(1, 3, 5)).runUntilIdle();
        assertThat(scripted.sentMessages(RollCallReply.class))
                .extracting(RollCallReply::from, RollCallReply::empty)
                .containsExactly(tuple(2L, true), tuple(3L, false));
    }

    @Test
    void bootstrap_probe_is_retried_after_one_heartbeat_interval() {
        server.flush(0);
        assertThat(server.nextDeadlineNanos()).isEqualTo(CoreCluster.TIMEOUT / 3);
    }

    @Test
    void missing_bootstrap_voters_are_reported_after_two_timeouts_and_on_change() {
        long call = flushAndGetProbeId();
        server.flush(CoreCluster.TIMEOUT);
        assertThat(reportedMissingVoters).isEmpty();
        server.flush(2 * CoreCluster.TIMEOUT);
        assertThat(reportedMissingVoters).containsExactly("[2, 3]");
        server.flush(3 * CoreCluster.TIMEOUT);
        server.onMessage(new RollCallReply(2, 1, call, 22, 0, true), 3 * CoreCluster.TIMEOUT);
        server.flush(4 * CoreCluster.TIMEOUT);
        server.onMessage(
                new RollCallReply(3, 1, call, 33, 0, true, ClusterDiagram.parseMembers("3 4 5")),
                4 * CoreCluster.TIMEOUT);
        server.flush(5 * CoreCluster.TIMEOUT);
        assertThat(reportedMissingVoters).containsExactly("[2, 3]", "[3]");
    }

    @Test
    void missing_bootstrap_voters_are_not_reported_if_the_cluster_exists() {
        server.onMessage(new RollCallReply(2, 1, flushAndGetProbeId(), 22, 1, false), 0);
        server.flush(3 * CoreCluster.TIMEOUT);
        assertThat(reportedMissingVoters).isEmpty();
    }

    @Test
    void learner_sends_no_bootstrap_probes() {
        ScriptedCluster scripted = ScriptedCluster.of("1:\n2:\n3 learner unproven:");
        assertThat(scripted.runFor(ScriptedCluster.HEARTBEAT).sentMessages(RollCall.class))
                .isEmpty();
    }

    @Test
    void member_with_log_entries_sends_no_bootstrap_probes() {
        ScriptedCluster scripted = ScriptedCluster.of("1:\n2:\n3 unproven: 1");
        assertThat(scripted.runFor(ScriptedCluster.HEARTBEAT).sentMessages(RollCall.class))
                .isEmpty();
    }

    @Test
    void session_setting_mismatch_blocks_bootstrap() {
        ScriptedCluster scripted = ScriptedCluster.of("1 unproven:\n2 unproven:");
        scripted.member(1).base = new ConfigurationAt(
                EntryId.ZERO, ClusterDiagram.parseMembers("1 2").with(Configuration.Sessions.KEPT));
        scripted.member(2).base = new ConfigurationAt(
                EntryId.ZERO, ClusterDiagram.parseMembers("1 2").with(Configuration.Sessions.NONE));
        scripted.restart(1).restart(2).runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(scripted.leader()).isZero();
        assertThat(scripted.raftServer(1).describeDiagnostics(scripted.now()))
                .anyMatch(line -> line.startsWith("member 2 was opened"));
    }
}
