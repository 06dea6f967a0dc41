package io.fairlead.raft.core;

import static io.fairlead.raft.core.ScriptedCluster.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which followers get an entry at once while one client writes in a loop. Follower 2 acknowledges first. */
class DeferredAppendsTest {
    private static final long DELAY = 5 * MILLIS;

    private ScriptedCluster cluster = ScriptedCluster.withLeader(3);

    private ScriptedCluster write(int times, long gapNanos) {
        for (int i = 0; i < times; i++) {
            cluster.runFor(gapNanos).propose(1).runUntilIdle();
        }
        return cluster;
    }

    private ScriptedCluster writeInALoop() {
        return write(20, MILLIS / 10).clearSentMessages();
    }

    private long uncommittedOn(long member) {
        return cluster.raftServer(1).log.lastIndex()
                - cluster.raftServer(member).commitIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void only_a_quorum_gets_the_next_entry_at_once(int voters) {
        cluster = ScriptedCluster.withLeader(voters);

        writeInALoop().propose(1).runUntilIdle();

        assertThat(uncommittedOn(1)).isZero();
        assertThat(cluster.sent).filteredOn(AppendEntries.class::isInstance).hasSize(voters / 2);
    }

    @Test
    void other_follower_stays_within_the_delay_while_the_writes_continue() {
        for (int i = 0; i < 100; i++) {
            write(1, MILLIS);

            assertThat(uncommittedOn(3)).isLessThanOrEqualTo(DELAY / MILLIS + 1);
        }
        cluster.runFor(DELAY);

        assertThat(uncommittedOn(3)).isZero();
    }

    @Test
    void failure_of_the_quorum_delays_only_one_write() {
        writeInALoop().isolate(2).propose(1).runUntilIdle();
        assertThat(uncommittedOn(1)).isOne();

        cluster.runFor(DELAY);
        assertThat(uncommittedOn(1)).isZero();

        for (int i = 0; i < 20; i++) {
            write(1, MILLIS / 10);
            assertThat(uncommittedOn(1)).isZero();
        }
    }

    @Test
    void occasional_writes_go_to_all_followers_at_once() {
        write(20, 3 * MILLIS);

        assertThat(uncommittedOn(3)).isZero();
    }

    @Test
    void concurrent_writes_go_to_all_followers_at_once() {
        writeInALoop().propose(1).propose(1).runUntilIdle();

        assertThat(cluster.raftServer(3).log.lastIndex())
                .isEqualTo(cluster.raftServer(1).log.lastIndex());
    }

    @Test
    void read_on_the_other_follower_does_not_wait() {
        writeInALoop().startRead(3, 7).runUntilIdle();

        assertThat(cluster.member(3).reads).containsKey(7L);
        assertThat(uncommittedOn(3)).isZero();
    }

    @Test
    void proposal_of_the_other_follower_does_not_wait() {
        writeInALoop().propose(3).runUntilIdle();

        assertThat(uncommittedOn(3)).isZero();
    }

    @Test
    void leadership_transfer_to_the_other_follower_does_not_wait() {
        writeInALoop().transferLeadership(1, 3).runUntilIdle();

        assertThat(cluster.leader()).isEqualTo(3);
    }
}
