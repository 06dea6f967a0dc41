package io.fairlead.cli.kvctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.rpc.Code;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which failures send a request to the next member. */
class FailoverTest {
    private static final Endpoint A = Endpoint.parse("a");
    private static final Endpoint B = Endpoint.parse("b");

    private final CallException timeout = new CallException(A, Code.DEADLINE_EXCEEDED, "no response", true);
    private final Failover failover = new Failover(List.of(A, B));

    private Endpoint runWhileFirstFails(boolean isIdempotent, CallException failure) {
        return failover.run(isIdempotent, (endpoint, needsLeader) -> {
            if (endpoint.equals(A)) {
                throw failure;
            }
            return endpoint;
        });
    }

    @Test
    void read_leaves_a_member_that_hangs() {
        assertThat(runWhileFirstFails(true, timeout)).isEqualTo(B);
        assertThat(failover.order()).containsExactly(B, A);
    }

    @Test
    void write_leaves_a_member_whose_login_hangs() {
        assertThat(runWhileFirstFails(false, timeout.asFailedLogin())).isEqualTo(B);
    }

    @Test
    void write_with_an_unknown_outcome_is_not_repeated() {
        assertThatThrownBy(() -> runWhileFirstFails(false, timeout)).isSameAs(timeout);
        assertThat(failover.order()).containsExactly(B, A);
    }

    @Test
    void members_without_a_leader_come_last_and_all_are_named() {
        List<String> attempts = new ArrayList<>();
        assertThatThrownBy(() -> failover.run(false, (endpoint, needsLeader) -> {
                    attempts.add(endpoint + " " + needsLeader);
                    throw new CallException(endpoint, Code.UNAVAILABLE, "etcdserver: no leader", true);
                }))
                .hasMessageContainingAll("(a)", "(b)", "kvctl explain")
                .hasMessageNotContaining("quorum");
        assertThat(attempts).containsExactly("a true", "b true", "a false", "b false");
    }
}
