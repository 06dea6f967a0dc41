package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderLossLoggerTest {
    @Test
    void warning_has_a_cause_also_while_the_group_is_stopping() {
        assertThat(LeaderLossLogger.causeOf(List.of("no leader is known", "n2 is down", "n3 is down")))
                .isEqualTo("n2 is down; n3 is down");
        assertThat(LeaderLossLogger.causeOf(List.of("the log could not be written")))
                .isEqualTo("the log could not be written");
    }
}
