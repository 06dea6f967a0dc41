package io.fairlead.kv.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.PublishMemberRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureLevelPollTest {
    private static final long RUN = 77;
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);

    private final FeatureLevelPoll poll = new FeatureLevelPoll(RUN);

    private void publishMemberLevel(long member, int level, boolean startsPoll, long run) {
        poll.add(PublishMemberRequest.newBuilder()
                .setMember(Member.newBuilder().setID(member))
                .setFeatureLevel(level)
                .setAsks(startsPoll)
                .setRun(run)
                .build());
    }

    @Test
    void feature_level_is_zero_until_all_members_have_responded() {
        publishMemberLevel(1, 3, true, RUN);
        publishMemberLevel(2, 2, false, 5);
        assertThat(poll.lowest(MEMBERS)).isZero();

        publishMemberLevel(3, 3, false, 6);
        assertThat(poll.lowest(MEMBERS)).isEqualTo(2);
    }

    @Test
    void publications_that_are_replayed_from_an_earlier_run_are_ignored() {
        publishMemberLevel(1, 2, true, RUN - 1);
        publishMemberLevel(2, 2, false, 5);
        publishMemberLevel(3, 2, false, 6);

        assertThat(poll.lowest(MEMBERS)).isZero();
    }

    @Test
    void member_that_was_rolled_back_no_longer_counts_with_its_former_level() {
        publishMemberLevel(1, 2, true, RUN);
        publishMemberLevel(2, 2, false, 5);

        publishMemberLevel(3, 2, true, 6);
        publishMemberLevel(1, 2, false, RUN);
        assertThat(poll.lowest(MEMBERS)).isZero();
    }
}
