package io.fairlead.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.members.VoterHealth.Voters;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipPolicyTest {
    @ParameterizedTest
    @CsvSource({"1, 1, true", "2, 2, true", "3, 2, false", "4, 3, true", "5, 4, true", "5, 3, false"})
    void quorum_check_for_adding_a_member_applies_only_with_a_health_interval(
            int voters, int healthy, boolean isAccepted) {
        Voters state = new Voters(voters, memberIdsUpTo(voters), memberIdsUpTo(healthy));

        assertThat(catchThrowable(() ->
                                new MembershipPolicy(true, 1).checkQuorumAfterAdding(state, Duration.ofSeconds(5)))
                        == null)
                .isEqualTo(isAccepted);
        new MembershipPolicy(false, 1).checkQuorumAfterAdding(state, Duration.ofSeconds(5));
        new MembershipPolicy(true, 1).checkQuorumAfterAdding(state, Duration.ZERO);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 3, 3, 1, true",
        "3, 3, 1, 3, false",
        "3, 3, 2, 3, true",
        "3, 2, 2, 2, false",
        "3, 2, 1, 3, true",
        "2, 2, 2, 1, true"
    })
    void removing_a_running_voter_needs_a_healthy_majority_of_the_others(
            int voters, int running, int healthy, long leaving, boolean isAccepted) {
        Voters state = new Voters(voters, memberIdsUpTo(running), memberIdsUpTo(healthy));

        assertThat(catchThrowable(() -> new MembershipPolicy(true, 1).checkQuorumAfterRemoving(leaving, state)) == null)
                .isEqualTo(isAccepted);
        new MembershipPolicy(false, 1).checkQuorumAfterRemoving(leaving, state);
    }

    @ParameterizedTest
    @CsvSource({"3, true", "1, false"})
    void running_voter_counts_as_started_before_its_name_is_published(int running, boolean isAccepted) {
        List<Member> members = List.of(
                Member.newBuilder().setID(1).setName("n1").build(),
                Member.newBuilder().setID(2).build(),
                Member.newBuilder().setID(3).build());
        Voters state = new Voters(3, memberIdsUpTo(running), memberIdsUpTo(running));
        MembershipPolicy policy = new MembershipPolicy(true, 1);

        assertThat(catchThrowable(() -> policy.checkCanAdd(false, members, state)) == null)
                .isEqualTo(isAccepted);
        assertThat(catchThrowable(() -> policy.checkCanRemove(members.get(2), members, state)) == null)
                .isEqualTo(isAccepted);
    }

    private static Set<Long> memberIdsUpTo(int count) {
        return LongStream.rangeClosed(1, count).boxed().collect(Collectors.toSet());
    }
}
