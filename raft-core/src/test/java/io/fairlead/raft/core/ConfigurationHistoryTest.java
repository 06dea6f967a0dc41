package io.fairlead.raft.core;

import static io.fairlead.raft.core.ClusterDiagram.parseMembers;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which configuration is active at each log index (§6). */
class ConfigurationHistoryTest {
    private final ConfigurationHistory history = new ConfigurationHistory(
            List.of(configurationAt(0, "1 2 3"), configurationAt(4, "1 2"), configurationAt(7, "1 2 learners 4")));

    private static ConfigurationAt configurationAt(long index, String members) {
        return new ConfigurationAt(new EntryId(index == 0 ? 0 : 1, index), parseMembers(members));
    }

    @Test
    void configuration_is_active_from_its_log_index_on() {
        assertThat(history.activeAt(3)).isEqualTo(configurationAt(0, "1 2 3"));
        assertThat(history.activeAt(4)).isEqualTo(configurationAt(4, "1 2"));
        assertThat(history.activeAt(6)).isEqualTo(configurationAt(4, "1 2"));
        assertThat(history.activeAt(7))
                .isEqualTo(history.activeConfiguration())
                .isEqualTo(configurationAt(7, "1 2 learners 4"));
    }

    @Test
    void truncation_rolls_back_configurations() {
        assertThat(history.truncateFrom(8)).as("no configuration is truncated").isFalse();
        assertThat(history.truncateFrom(7)).isTrue();
        assertThat(history.activeConfiguration()).isEqualTo(configurationAt(4, "1 2"));
        assertThat(history.truncateFrom(1)).isTrue();
        assertThat(history.activeConfiguration()).isEqualTo(configurationAt(0, "1 2 3"));
    }

    @Test
    void compaction_keeps_the_configuration_that_is_active_at_the_log_start() {
        history.compactTo(3);
        assertThat(history.activeAt(3)).isEqualTo(configurationAt(0, "1 2 3"));
        history.compactTo(4);
        assertThat(history.activeAt(4)).isEqualTo(configurationAt(4, "1 2"));
        assertThat(history.wasVoter(3, 9))
                .as("compacted configurations are discarded")
                .isFalse();
        history.compactTo(9);
        assertThat(history.activeConfiguration()).isEqualTo(configurationAt(7, "1 2 learners 4"));
    }

    @Test
    void lookup_before_the_oldest_configuration_returns_the_oldest() {
        history.compactTo(7);
        assertThat(history.activeAt(6)).isEqualTo(configurationAt(7, "1 2 learners 4"));
    }

    /** If old configurations were kept, a later truncation could make one of them active again. */
    @Test
    void snapshot_reset_discards_all_earlier_configurations() {
        history.reset(new EntryId(2, 20), parseMembers("5 6"));
        history.append(new EntryId(3, 31), parseMembers("5 6 7"));
        assertThat(history.truncateFrom(31)).isTrue();
        assertThat(history.truncateFrom(21)).isFalse();
        assertThat(history.activeConfiguration().configuration()).isEqualTo(parseMembers("5 6"));
        assertThat(history.wasVoter(1, 40)).isFalse();
    }

    @Test
    void voter_history_ignores_configurations_after_the_given_index() {
        history.append(new EntryId(1, 9), parseMembers("1 2 4"));
        assertThat(history.wasVoter(4, 8)).isFalse();
        assertThat(history.wasVoter(4, 9)).isTrue();
        assertThat(history.wasVoter(3, 9)).as("member 3 was a voter earlier").isTrue();
    }

    /** A voter grants leases once it has the entry that enabled them, even if it lacks later configurations. */
    @Test
    void index_that_enabled_leases_is_kept_across_membership_changes() {
        history.append(new EntryId(1, 9), configurationWithLeases("1 2"));
        history.append(new EntryId(1, 12), configurationWithLeases("1 2 3"));
        assertThat(history.leasesEnabledSinceIndex()).isEqualTo(9);

        history.append(new EntryId(1, 15), parseMembers("1 2 3"));
        history.append(new EntryId(1, 18), configurationWithLeases("1 2 3"));
        assertThat(history.leasesEnabledSinceIndex())
                .as("after leases were disabled and enabled again")
                .isEqualTo(18);
    }

    private static Configuration configurationWithLeases(String words) {
        Configuration plain = parseMembers(words);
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
