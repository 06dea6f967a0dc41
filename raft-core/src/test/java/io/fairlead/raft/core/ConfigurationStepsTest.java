package io.fairlead.raft.core;

import static io.fairlead.raft.core.ClusterDiagram.parseMembers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the intermediate configurations of a membership change, without a cluster. */
class ConfigurationStepsTest {
    @ParameterizedTest
    @CsvSource({
        "1 2 3, 1 2 3 4, false",
        "1 2 3, 1 2, false",
        "1 2 3, 1 2 learners 3, false",
        "1 2 learners 3, 1 2 3, false",
        "1 2 3, 1 2 3 learners 4 5 6, false",
        "1 2 3, 1 2 4, true",
        "1 2 3, 1, true",
        "1, 1 2 3, true",
        "1 2 3, 4 5 6, true",
        "1 2 learners 3, 1 3 learners 2, true",
    })
    void joint_consensus_is_used_exactly_when_several_voters_change(String old, String target, boolean joint) {
        Configuration first = ConfigurationSteps.nextConfiguration(parseMembers(old), parseMembers(target));
        assertThat(first.isJoint()).isEqualTo(joint);
        assertThat(joint ? ConfigurationSteps.leaveJointConsensus(first) : first)
                .isEqualTo(parseMembers(target));
    }

    @Test
    void joint_configuration_records_demoted_voters_as_future_learners() {
        Configuration joint = ConfigurationSteps.nextConfiguration(
                parseMembers("1 2 3 learners 4"), parseMembers("1 4 5 learners 2"));
        assertThat(joint.voters()).containsExactly(1L, 4L, 5L);
        assertThat(joint.outgoingVoters()).containsExactly(1L, 2L, 3L);
        assertThat(joint.learners()).isEmpty();
        assertThat(joint.learnersNext()).containsExactly(2L);
        assertThat(joint.autoLeave()).isTrue();
        assertThat(Configuration.decode(ByteBuffer.wrap(joint.encode()))).isEqualTo(joint);
    }

    @Test
    @Tag("extended")
    void random_membership_changes_reach_their_target_with_overlapping_quorums() {
        SplitMix random = new SplitMix(5);
        Configuration current = parseMembers("1 2 3");
        for (int round = 0; round < 2000; round++) {
            Configuration target = randomConfiguration(random);
            Configuration learners = ConfigurationSteps.withNewVotersAsLearners(current, target);
            assertThat(learners.voters()).isEqualTo(current.voters());
            Configuration first = encodeAndDecode(ConfigurationSteps.nextConfiguration(learners, target));
            assertQuorumsOverlap(current, first, random);
            current = first;
            if (first.isJoint()) {
                current = encodeAndDecode(ConfigurationSteps.leaveJointConsensus(first));
                assertQuorumsOverlap(first, current, random);
            }
            assertThat(current).isEqualTo(target);
        }
    }

    private static Configuration encodeAndDecode(Configuration configuration) {
        return Configuration.decode(ByteBuffer.wrap(configuration.encode()));
    }

    private static Configuration randomConfiguration(SplitMix random) {
        StringBuilder voters = new StringBuilder();
        StringBuilder learners = new StringBuilder();
        for (int id = 1; id <= 7; id++) {
            long part = random.nextBelow(4);
            if (part < 2) {
                voters.append(id).append(' ');
            } else if (part == 2) {
                learners.append(id).append(' ');
            }
        }
        return parseMembers((voters.isEmpty() ? "9 " : voters) + (learners.isEmpty() ? "" : "learners " + learners));
    }

    /** Asserts, for random splits of the members, that two configurations have no disjoint quorums (§6). */
    private static void assertQuorumsOverlap(Configuration first, Configuration next, SplitMix random) {
        for (int i = 0; i < 50; i++) {
            long chosen = random.next();
            boolean firstDecides = winsElection(first, chosen);
            boolean othersDecide = winsElection(next, ~chosen);
            assertThat(firstDecides && othersDecide)
                    .as("%s and %s", first, next)
                    .isFalse();
        }
    }

    private static boolean winsElection(Configuration configuration, long chosen) {
        return Quorum.countVotes(configuration, id -> (chosen >>> id & 1) == 1, id -> false) == Quorum.Outcome.WON;
    }

    @Test
    void joint_election_outcome_matches_a_brute_force_count() {
        SplitMix random = new SplitMix(9);
        for (int round = 0; round < 5000; round++) {
            SortedSet<Long> in = randomIds(random);
            SortedSet<Long> out = random.nextBelow(2) == 0 ? new TreeSet<>() : randomIds(random);
            long granted = random.next();
            long responded = random.next() | granted;
            Configuration configuration = jointConfiguration(in, out);
            Quorum.Outcome expected = combineOutcomes(
                    expectedElectionOutcome(in, granted, responded), expectedElectionOutcome(out, granted, responded));
            assertThat(countVotes(configuration, granted, responded)).isEqualTo(expected);
            if (!out.isEmpty()) {
                assertThat(countVotes(jointConfiguration(out, in), granted, responded))
                        .isEqualTo(expected);
            }
        }
    }

    private static Quorum.Outcome countVotes(Configuration configuration, long granted, long responded) {
        return Quorum.countVotes(
                configuration,
                id -> (granted >>> id & 1) == 1,
                id -> (responded >>> id & 1) == 1 && (granted >>> id & 1) == 0);
    }

    private static SortedSet<Long> randomIds(SplitMix random) {
        SortedSet<Long> ids = new TreeSet<>();
        for (long id = 1; id <= 6; id++) {
            if (random.nextBelow(2) == 0) {
                ids.add(id);
            }
        }
        if (ids.isEmpty()) {
            ids.add(7L);
        }
        return ids;
    }

    private static Configuration jointConfiguration(SortedSet<Long> in, SortedSet<Long> out) {
        SortedSet<Long> all = new TreeSet<>(in);
        all.addAll(out);
        List<Member> members = all.stream().map(id -> Member.of(id, "n" + id)).toList();
        return new Configuration(members, in, out, new TreeSet<>(), new TreeSet<>(), true, false);
    }

    private static Quorum.Outcome expectedElectionOutcome(SortedSet<Long> voters, long granted, long responded) {
        long yes = voters.stream().filter(id -> (granted >>> id & 1) == 1).count();
        long open = voters.stream().filter(id -> (responded >>> id & 1) == 0).count();
        if (voters.isEmpty() || yes > voters.size() / 2) {
            return Quorum.Outcome.WON;
        }
        return yes + open > voters.size() / 2 ? Quorum.Outcome.PENDING : Quorum.Outcome.LOST;
    }

    private static Quorum.Outcome combineOutcomes(Quorum.Outcome first, Quorum.Outcome other) {
        if (first == Quorum.Outcome.LOST || other == Quorum.Outcome.LOST) {
            return Quorum.Outcome.LOST;
        }
        return first == Quorum.Outcome.WON && other == Quorum.Outcome.WON ? Quorum.Outcome.WON : Quorum.Outcome.PENDING;
    }

    @Test
    void configuration_sorts_members_and_rejects_zero_or_duplicate_ids() {
        assertThat(parseMembers("3 1 2").members().stream().map(Member::id)).containsExactly(1L, 2L, 3L);
        assertThatThrownBy(() -> Member.of(0, "n0")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> parseMembers("1 1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> parseMembers("1 learners 1")).isInstanceOf(IllegalArgumentException.class);
    }
}
