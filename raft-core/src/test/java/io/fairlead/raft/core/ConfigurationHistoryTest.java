package io.fairlead.raft.core;

import static io.fairlead.raft.core.Figure.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which configuration is active at each log index (§6). */
class ConfigurationHistoryTest {
    private final ConfigurationHistory history =
            new ConfigurationHistory(List.of(at(0, "1 2 3"), at(4, "1 2"), at(7, "1 2 learners 4")));

    private static ConfigurationAt at(long index, String members) {
        return new ConfigurationAt(new EntryId(index == 0 ? 0 : 1, index), members(members));
    }

    @Test
    void a_configuration_is_in_force_from_its_entry_on() {
        assertThat(history.at(3)).isEqualTo(at(0, "1 2 3"));
        assertThat(history.at(4)).isEqualTo(at(4, "1 2"));
        assertThat(history.at(6)).isEqualTo(at(4, "1 2"));
        assertThat(history.at(7)).isEqualTo(history.inForce()).isEqualTo(at(7, "1 2 learners 4"));
    }

    @Test
    void what_is_cut_off_takes_its_configurations_along() {
        assertThat(history.truncateFrom(8)).as("no configuration is truncated").isFalse();
        assertThat(history.truncateFrom(7)).isTrue();
        assertThat(history.inForce()).isEqualTo(at(4, "1 2"));
        assertThat(history.truncateFrom(1)).isTrue();
        assertThat(history.inForce()).isEqualTo(at(0, "1 2 3"));
    }

    @Test
    void the_log_is_compacted_and_what_is_in_force_where_it_begins_is_still_known() {
        history.compactTo(3);
        assertThat(history.at(3)).isEqualTo(at(0, "1 2 3"));
        history.compactTo(4);
        assertThat(history.at(4)).isEqualTo(at(4, "1 2"));
        assertThat(history.hadVote(3, 9))
                .as("compacted configurations are discarded")
                .isFalse();
        history.compactTo(9);
        assertThat(history.inForce()).isEqualTo(at(7, "1 2 learners 4"));
    }

    @Test
    void before_the_oldest_one_that_is_known_there_is_no_other() {
        history.compactTo(7);
        assertThat(history.at(6)).isEqualTo(at(7, "1 2 learners 4"));
    }

    /** If old configurations were kept, a later truncation could make one of them active again. */
    @Test
    void behind_a_snapshot_nothing_is_left_of_what_was_before() {
        history.reset(new EntryId(2, 20), members("5 6"));
        history.append(new EntryId(3, 31), members("5 6 7"));
        assertThat(history.truncateFrom(31)).isTrue();
        assertThat(history.truncateFrom(21)).isFalse();
        assertThat(history.inForce().configuration()).isEqualTo(members("5 6"));
        assertThat(history.hadVote(1, 40)).isFalse();
    }

    @Test
    void who_gets_its_vote_later_had_none_before() {
        history.append(new EntryId(1, 9), members("1 2 4"));
        assertThat(history.hadVote(4, 8)).isFalse();
        assertThat(history.hadVote(4, 9)).isTrue();
        assertThat(history.hadVote(3, 9)).as("member 3 was a voter earlier").isTrue();
    }

    /** A voter grants leases once it has the entry that enabled them, even if it lacks later configurations. */
    @Test
    void leases_go_on_through_changes_of_the_membership() {
        history.append(new EntryId(1, 9), leased("1 2"));
        history.append(new EntryId(1, 12), leased("1 2 3"));
        assertThat(history.leasesSince()).isEqualTo(9);

        history.append(new EntryId(1, 15), members("1 2 3"));
        history.append(new EntryId(1, 18), leased("1 2 3"));
        assertThat(history.leasesSince())
                .as("after leases were disabled and enabled again")
                .isEqualTo(18);
    }

    private static Configuration leased(String words) {
        Configuration plain = members(words);
        return new Configuration(
                plain.members(),
                plain.voters(),
                plain.outgoingVoters(),
                plain.learners(),
                plain.learnersNext(),
                false,
                true);
    }
}
