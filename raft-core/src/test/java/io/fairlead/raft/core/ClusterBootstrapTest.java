package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.voteAnswer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RollCall;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Tests that a member with an empty disk bootstraps a cluster only if none exists yet (ADR 0008). */
class ClusterBootstrapTest {
    private static final long SECOND = 1_000 * CoreCluster.MILLIS;

    private final CoreCluster cluster = new CoreCluster(1, 3);

    @Test
    void a_cluster_is_founded_when_all_its_voters_have_been_up_and_not_before() {
        cluster.node(3).crash();
        cluster.run(5 * SECOND);

        assertThat(cluster.node(1).server.standing()).isEqualTo(Standing.UNPROVEN);
        assertThat(cluster.node(1).server.leader()).isZero();
        assertThat(cluster.node(1).awaited).containsExactly(3L);
        assertThat(cluster.node(1).server.explain(cluster.now))
                .contains("bootstrapping the cluster requires all voters to be running at the same time: waiting for"
                        + " members [3]");

        cluster.node(3).start();
        cluster.awaitLeader();
        cluster.run(SECOND);
        assertThat(cluster.nodes.values()).allMatch(node -> node.standing == Standing.WHOLE);
    }

    @Test
    void a_founder_that_was_never_reached_and_a_lost_disk_do_not_found_the_cluster_again() {
        while (cluster.node(3).standing != Standing.WHOLE) {
            cluster.run(CoreCluster.MILLIS / 2);
        }
        cluster.isolate(3);
        CoreCluster.Node leader = cluster.awaitLeader();
        leader.propose(42);
        cluster.run(SECOND);
        CoreCluster.Node other = cluster.node(3 - leader.id);
        assertThat(leader.state).isEqualTo(other.state).containsExactly(42L);
        assertThat(cluster.node(3).server.lastIndex()).isZero();

        other.crash();
        other.wipe();
        leader.crash();
        other.start();
        cluster.heal();
        cluster.run(10 * SECOND);
        assertThat(cluster.node(3).server.leader()).isZero();
        assertThat(other.server.leader()).isZero();

        leader.start();
        cluster.awaitLeader();
        cluster.run(SECOND);
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.standing == Standing.WHOLE && node.state.equals(List.of(42L)));
    }

    private CoreCluster.Node member(long id, long... voters) {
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
    void a_founder_with_other_voters_is_not_taken_for_one() {
        cluster.node(3).crash();
        CoreCluster.Node other = member(4, 1, 2, 4);
        other.start();
        cluster.run(5 * SECOND);

        assertThat(other.standing).isEqualTo(Standing.UNPROVEN);
        assertThat(other.server.explain(cluster.now))
                .anyMatch(line -> line.startsWith("member 1 was started with the voters [1, 2, 3]"));

        cluster.node(3).start();
        cluster.awaitLeader();
        cluster.run(5 * SECOND);
        assertThat(cluster.node(3).standing).isEqualTo(Standing.WHOLE);
        assertThat(other.standing).isEqualTo(Standing.UNPROVEN);
    }

    /** Member 3 responds to the bootstrap probes, and restarts with other voters before its own bootstrap finishes. */
    @Test
    void who_is_refilled_takes_the_members_from_the_log() {
        cluster.filter = message -> message.to() != 3 || !(message instanceof RollCallReply);
        cluster.awaitLeader();
        cluster.node(3).crash();
        assertThat(cluster.node(3).standing).isEqualTo(Standing.UNPROVEN);
        CoreCluster.Node again = member(3, 3, 4, 5);
        again.start();
        cluster.run(5 * SECOND);

        assertThat(again.standing).isEqualTo(Standing.WHOLE);
        assertThat(again.server.configuration().voters()).containsExactly(1L, 2L, 3L);
    }

    /** Granting this vote could merge two clusters that were bootstrapped with different voters. */
    @Test
    void a_candidate_without_a_log_is_among_the_voters_of_whoever_votes_for_it() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 outside:");
        assertThat(voteAnswer(scene, new RequestPreVote(4, 1, 1, EntryId.ZERO))).isEqualTo(Refusal.REMOVED);
        assertThat(voteAnswer(scene, new RequestVote(4, 1, 1, EntryId.ZERO, false)))
                .isEqualTo(Refusal.REMOVED);
    }

    // The remaining tests mostly use a single core, and supply the responses of its peers.

    private final List<RaftMessage> sent = new ArrayList<>();
    private final List<PersistBatch> written = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<String> awaited = new ArrayList<>();
    private final RaftServer founder = new RaftServer(
            new ServerSettings(1, CoreCluster.E, CoreCluster.E / 3, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
            new Restored(
                    HardState.INITIAL,
                    EntryId.ZERO,
                    EntryId.ZERO,
                    List.of(),
                    List.of(new ConfigurationAt(
                            EntryId.ZERO,
                            Configuration.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"))))),
                    List.of(),
                    0,
                    Standing.UNPROVEN,
                    true),
            7,
            0,
            new NoOutbox() {
                @Override
                public void send(RaftMessage message) {
                    sent.add(message);
                }

                @Override
                public void persist(PersistBatch batch) {
                    written.add(batch);
                }

                @Override
                public void foundersAwaited(SortedSet<Long> silent) {
                    awaited.add(silent.toString());
                }

                @Override
                public void founderDiffers(long member, String why) {
                    differences.add(member + " " + why);
                }
            });

    /** Responds to the pending bootstrap probes for members 2 and 3, reporting empty logs. */
    private void answer(long lifeOf2, long lifeOf3, long termOf2) {
        founder.flush(0);
        List<RaftMessage> calls = List.copyOf(sent);
        sent.clear();
        for (RaftMessage message : calls) {
            if (message instanceof RollCall call) {
                founder.onMessage(
                        call.to() == 2
                                ? new RollCallReply(2, 1, call.call(), lifeOf2, termOf2, true)
                                : new RollCallReply(3, 1, call.call(), lifeOf3, 0, true),
                        0);
            }
        }
        founder.flush(0);
    }

    @Test
    void both_calls_are_answered_by_the_same_lives() {
        answer(22, 33, 0);
        answer(22, 44, 0);
        assertThat(written).isEmpty();
        answer(22, 44, 0);
        assertThat(written)
                .singleElement()
                .satisfies(batch -> assertThat(batch.endsRepair()).isTrue());
    }

    @Test
    void it_is_whole_when_that_is_on_disk_and_has_no_vote_left_in_the_terms_of_the_others() {
        answer(22, 33, 5);
        answer(22, 33, 5);

        assertThat(written.get(0).hardState()).isEqualTo(new HardState(5, 1, 0));
        assertThat(founder.standing()).isEqualTo(Standing.UNPROVEN);
        founder.onPersisted(written.get(0).number() - 1, 0);
        assertThat(founder.standing()).as("an earlier write").isEqualTo(Standing.UNPROVEN);
        founder.onPersisted(written.get(0).number(), 0);
        assertThat(founder.standing()).isEqualTo(Standing.WHOLE);
    }

    @Test
    void somebody_who_has_a_log_says_that_it_is_too_late() {
        answer(22, 33, 0);
        founder.flush(0);
        RollCall call = (RollCall) sent.get(0);
        founder.onMessage(new RollCallReply(2, 1, call.call(), 22, 1, false), 0);
        founder.onMessage(new RollCallReply(3, 1, call.call(), 33, 1, true), 0);
        founder.flush(0);

        assertThat(written).isEmpty();
        assertThat(founder.explain(0)).anyMatch(line -> line.startsWith("this member is in repair mode (UNPROVEN)"));
    }

    private long call() {
        founder.flush(0);
        RollCall call = (RollCall) sent.get(sent.size() - 1);
        return call.call();
    }

    @Test
    void a_founder_with_leases_and_one_without_do_not_found_a_cluster_and_it_is_said_once() {
        Configuration withLeases = Figure.parse("1 lease:\n2:\n3:").get(0).configuration();
        for (int round = 0; round < 3; round++) {
            long call = call();
            founder.onMessage(new RollCallReply(2, 1, call, 22, 0, true, withLeases), 0);
            founder.onMessage(new RollCallReply(3, 1, call, 33, 0, true), 0);
        }
        founder.flush(0);
        assertThat(written).isEmpty();
        assertThat(differences).containsExactly("2 was started with leader leases, but this member without them");
    }

    /** The second round needs new responses, to prove that all logs were empty at the same time. */
    @Test
    void answers_to_an_earlier_call_do_not_count_for_the_next() {
        long first = call();
        for (int repeated = 0; repeated < 3; repeated++) {
            founder.onMessage(new RollCallReply(2, 1, first, 22, 0, true), 0);
            founder.onMessage(new RollCallReply(3, 1, first, 33, 0, true), 0);
            founder.flush(0);
        }
        assertThat(written).isEmpty();
        assertThat(call()).isNotEqualTo(first);
    }

    @Test
    void who_is_no_founder_has_no_say() {
        founder.onMessage(new RollCallReply(9, 1, call(), 99, 8, true), 0);
        answer(22, 33, 0);
        answer(22, 33, 0);
        assertThat(written).hasSize(1);
        assertThat(founder.term()).as("the term of a non-voter is ignored").isEqualTo(1);
    }

    @Test
    void who_has_lost_its_log_does_not_say_that_it_is_empty() {
        Scene scene = Scene.of("1:\n2:\n3 lost term=1:").forget();
        scene.deliver(new RollCall(1, 2, 5)).deliver(new RollCall(1, 3, 5)).settle();
        assertThat(scene.sent(RollCallReply.class))
                .extracting(RollCallReply::from, RollCallReply::empty)
                .containsExactly(tuple(2L, true), tuple(3L, false));
    }

    @Test
    void who_does_not_answer_is_called_again_a_heartbeat_later() {
        founder.flush(0);
        assertThat(founder.nextDeadlineNanos()).isEqualTo(CoreCluster.E / 3);
    }

    @Test
    void who_is_waited_for_is_said_after_two_election_timeouts_and_then_when_it_changes() {
        long call = call();
        founder.flush(CoreCluster.E);
        assertThat(awaited).isEmpty();
        founder.flush(2 * CoreCluster.E);
        assertThat(awaited).containsExactly("[2, 3]");
        founder.flush(3 * CoreCluster.E);
        founder.onMessage(new RollCallReply(2, 1, call, 22, 0, true), 3 * CoreCluster.E);
        founder.flush(4 * CoreCluster.E);
        founder.onMessage(new RollCallReply(3, 1, call, 33, 0, true, Figure.members("3 4 5")), 4 * CoreCluster.E);
        founder.flush(5 * CoreCluster.E);
        assertThat(awaited).containsExactly("[2, 3]", "[3]");
    }

    @Test
    void nobody_is_waited_for_when_the_cluster_is_there_already() {
        founder.onMessage(new RollCallReply(2, 1, call(), 22, 1, false), 0);
        founder.flush(3 * CoreCluster.E);
        assertThat(awaited).isEmpty();
    }

    @Test
    void a_learner_calls_no_roll() {
        Scene scene = Scene.of("1:\n2:\n3 learner unproven:");
        assertThat(scene.elapse(Scene.HEARTBEAT).sent(RollCall.class)).isEmpty();
    }

    @Test
    void nor_does_a_member_that_has_entries() {
        Scene scene = Scene.of("1:\n2:\n3 unproven: 1");
        assertThat(scene.elapse(Scene.HEARTBEAT).sent(RollCall.class)).isEmpty();
    }

    @Test
    void founders_with_and_without_sessions_do_not_found_a_cluster() {
        Scene scene = Scene.of("1 unproven:\n2 unproven:");
        scene.actor(1).base =
                new ConfigurationAt(EntryId.ZERO, Figure.members("1 2").with(Configuration.Sessions.KEPT));
        scene.actor(2).base =
                new ConfigurationAt(EntryId.ZERO, Figure.members("1 2").with(Configuration.Sessions.NONE));
        scene.restart(1).restart(2).elapse(5 * Scene.E);
        assertThat(scene.leader()).isZero();
        assertThat(scene.core(1).explain(scene.now())).anyMatch(line -> line.startsWith("member 2 was opened"));
    }
}
