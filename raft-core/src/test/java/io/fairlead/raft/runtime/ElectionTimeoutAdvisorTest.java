package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests the warning about an election timeout that is less than 10 times the broadcast time (§5.6). */
class ElectionTimeoutAdvisorTest {
    private final AtomicBoolean warningLogged = new AtomicBoolean();
    private final ElectionTimeoutAdvisor advisor =
            new ElectionTimeoutAdvisor(1, 1, RaftConfig.defaults(), warningLogged);

    ElectionTimeoutAdvisorTest() {
        advisor.onConfigurationChanged(
                new Configuration(
                        List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c")),
                        new TreeSet<>(Set.of(1L, 2L)),
                        new TreeSet<>(),
                        new TreeSet<>(Set.of(3L)),
                        new TreeSet<>(),
                        false,
                        false),
                0,
                true);
    }

    private void recordSyncs(int count, long millis) {
        for (int i = 0; i < count; i++) {
            advisor.onLogSynced(1, 100, 1000, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private void recordRoundTrips(long peer, int count, long millis) {
        for (int i = 0; i < count; i++) {
            advisor.recordRoundTrip(peer, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    @Test
    void fast_disk_and_network_cause_no_warning() {
        recordSyncs(100, 2);
        recordRoundTrips(2, 100, 1);
        assertThat(advisor.recommendations()).isEmpty();
        assertThat(warningLogged).isFalse();
    }

    @Test
    void slow_disk_warning_recommends_a_longer_election_timeout() {
        recordSyncs(400, 20);
        assertThat(warningLogged).isTrue();
        assertThat(advisor.recommendations())
                .singleElement()
                .asString()
                .contains("election-timeout is 150 ms", "a sync of the log takes 20.0 ms", "to 200ms or more");
    }

    @Test
    void warning_names_the_voter_with_the_longest_round_trip() {
        recordSyncs(8, 1);
        recordRoundTrips(2, 8, 40);
        assertThat(advisor.recommendations())
                .singleElement()
                .asString()
                .contains("but a round trip to member 2 takes 40.0 ms:", "to 410ms")
                .doesNotContain("a sync");
    }

    @Test
    void warning_is_logged_only_if_the_disk_stays_slow() {
        recordSyncs(392, 20);
        recordSyncs(8, 1);
        recordSyncs(392, 20);
        assertThat(advisor.recommendations()).isNotEmpty();
        assertThat(warningLogged).isFalse();
    }

    @Test
    void slow_learner_causes_no_warning() {
        recordRoundTrips(3, 8, 400);
        assertThat(advisor.recommendations()).isEmpty();
    }

    @Test
    void latency_outliers_cause_no_warning() {
        recordSyncs(6, 2);
        recordSyncs(2, 500);
        recordRoundTrips(2, 7, 500);
        assertThat(advisor.recommendations()).isEmpty();
    }

    @Test
    void warning_clears_when_the_disk_is_fast_again() {
        recordSyncs(8, 20);
        recordSyncs(8, 1);
        assertThat(advisor.recommendations()).isEmpty();
    }
}
