package io.fairlead.chaos.real.workload;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ExpiryDeadlineTest {
    private final ExpiryDeadline deadline = new ExpiryDeadline(Duration.ofSeconds(60), 0);

    private boolean isMissedAfterFinding(long term, int fromSecond, int toSecond) {
        for (int second = fromSecond; second <= toSecond; second++) {
            deadline.onFound(term, SECONDS.toNanos(second));
        }
        return deadline.isMissed();
    }

    @Test
    void new_leader_restarts_the_deadline() {
        assertThat(isMissedAfterFinding(1, 0, 90)).isFalse();
        assertThat(isMissedAfterFinding(2, 91, 181)).isFalse();
        assertThat(isMissedAfterFinding(2, 182, 182)).isTrue();
    }

    @Test
    void outage_only_suspends_the_deadline() {
        assertThat(isMissedAfterFinding(1, 0, 50)).isFalse();
        assertThat(isMissedAfterFinding(1, 200, 240)).isFalse();
        assertThat(isMissedAfterFinding(1, 241, 241)).isTrue();
    }
}
