package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import org.junit.jupiter.api.Test;

/** Runs the scenarios of figures 7 and 8 of the Raft paper. */
class PaperFiguresTest {
    /** Figure 7 of the Raft paper: the leader of term 8 makes six different follower logs match its own. */
    @Test
    void figure_7_leader_makes_all_follower_logs_match_its_own() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=7: 1 1 1 4 4 5 5 6 6 6
                2 term=6: 1 1 1 4 4 5 5 6 6
                3 term=4: 1 1 1 4
                4 term=6: 1 1 1 4 4 5 5 6 6 6 6
                5 term=7: 1 1 1 4 4 5 5 6 6 6 7 7
                6 term=4: 1 1 1 4 4 4 4
                7 term=3: 1 1 1 2 2 2 3 3 3 3 3
                """);

        cluster.elect(1).runUntilIdle().runFor(ScriptedCluster.TIMEOUT);

        for (long id = 1; id <= 7; id++) {
            assertThat(cluster.formatLog(id)).as("log of %s", id).isEqualTo("1 1 1 4 4 5 5 6 6 6 8 |");
        }
    }

    /** Figure 8: an entry of an old term is not committed by counting copies. */
    @Test
    void figure_8_entries_of_earlier_terms_are_not_committed_by_counting_replicas() {
        // Figure 8 (c): S1 is elected in term 4, and its entry of term 2 is on three of five members.
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=3: 1 | 2
                2 term=2: 1 | 2
                3 term=2: 1 | 2
                4 term=2: 1 |
                5 term=3: 1 | 3
                """);
        cluster.dropMessages(AppendEntries.class::isInstance).elect(1);

        cluster.deliverAppendAck(2, 1, 2).deliverAppendAck(3, 1, 2);
        assertThat(cluster.formatLog(1)).as("three of five have it").isEqualTo("1 | 2 4");

        // Figure 8 (e): once a majority has the entry of term 4, both entries are committed.
        cluster.deliverAppendAck(2, 1, 3).deliverAppendAck(3, 1, 3);
        assertThat(cluster.formatLog(1)).isEqualTo("1 2 4 |");
    }

    /** Figure 8 (d): while the entry of term 2 is uncommitted, S5 can be elected and overwrite it everywhere. */
    @Test
    void figure_8_uncommitted_entry_on_a_majority_can_be_overwritten() {
        ScriptedCluster cluster = ScriptedCluster.of("""
                1 term=4: 1 | 2
                2 term=4: 1 | 2
                3 term=4: 1 | 2
                4 term=4: 1 |
                5 term=4: 1 | 3
                """);
        cluster.elect(5).runFor(ScriptedCluster.HEARTBEAT);

        for (long id = 1; id <= 5; id++) {
            assertThat(cluster.formatLog(id)).as("log of %s", id).isEqualTo("1 3 5 |");
        }
    }
}
