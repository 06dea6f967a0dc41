package io.fairlead.server.observability.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cluster problems that are diagnosed from the members' status reports. */
class ClusterDiagnosticsTest {
    private static final String EMPTY_JSON = "{}";

    private static MemberStatus reachableMember(String name, long leader) {
        StatusResponse status = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setMemberId(1))
                .setLeader(leader)
                .setDbSize(1_000)
                .setDbSizeQuota(2_000_000)
                .build();
        return new MemberStatus(name, "http://" + name + ":2379", false, status, "", 1);
    }

    private static MemberStatus unreachableMember(String name) {
        return new MemberStatus(
                name, "http://" + name + ":2379", false, StatusResponse.getDefaultInstance(), "refused", 0);
    }

    private static List<String> diagnose(List<MemberStatus> members, String state, String hour, String calls)
            throws JsonProcessingException {
        return ClusterDiagnostics.diagnose(members, parseJson(state), parseJson(hour), parseJson(calls)).stream()
                .map(ClusterDiagnostics.Finding::problem)
                .toList();
    }

    private static JsonNode parseJson(String text) throws JsonProcessingException {
        return new ObjectMapper().readTree(text);
    }

    @Test
    void healthy_cluster_has_no_findings() throws Exception {
        String hour = "{\"members\":[{\"name\":\"a\",\"syncMillis\":[0.4,0,0.6]}]}";
        String state = "{\"members\":[{\"name\":\"a\",\"clockMillis\":5000},{\"name\":\"b\",\"clockMillis\":5900}]}";

        assertThat(diagnose(
                        List.of(reachableMember("a", 1), reachableMember("b", 1), reachableMember("c", 1)),
                        state,
                        hour,
                        EMPTY_JSON))
                .isEmpty();
    }

    @Test
    void missing_leader_is_attributed_to_quorum_loss() throws Exception {
        assertThat(diagnose(
                        List.of(reachableMember("a", 0), unreachableMember("b"), unreachableMember("c")),
                        EMPTY_JSON,
                        EMPTY_JSON,
                        EMPTY_JSON))
                .containsExactly(
                        "b is unreachable at http://b:2379: refused",
                        "c is unreachable at http://c:2379: refused",
                        "There is no leader, so writes fail: 1 of 3 voting members are reachable, and the quorum is 2");
    }

    @Test
    void only_unreachability_is_reported_when_no_member_responds() throws Exception {
        MemberStatus unknownMember = new MemberStatus(
                "10.0.0.1:2379", "10.0.0.1:2379", false, StatusResponse.getDefaultInstance(), "refused", 0);

        assertThat(diagnose(List.of(unknownMember), EMPTY_JSON, EMPTY_JSON, EMPTY_JSON))
                .containsExactly("10.0.0.1:2379 is unreachable: refused");
    }

    @Test
    void partitioned_member_is_distinguished_from_a_failing_election() throws Exception {
        assertThat(diagnose(
                        List.of(reachableMember("a", 1), reachableMember("b", 1), reachableMember("c", 0)),
                        EMPTY_JSON,
                        EMPTY_JSON,
                        EMPTY_JSON))
                .containsExactly("c has no leader, but other members do");
        assertThat(diagnose(
                        List.of(reachableMember("a", 0), reachableMember("b", 0), reachableMember("c", 0)),
                        EMPTY_JSON,
                        EMPTY_JSON,
                        EMPTY_JSON))
                .containsExactly("There is no leader, although 3 of 3 voting members are reachable");
    }

    @Test
    void backups_of_another_history_are_reported() throws Exception {
        String state = "{\"members\":[{\"name\":\"a\",\"otherHistoryBackups\":3},"
                + "{\"name\":\"b\",\"otherHistoryBackups\":0}]}";

        assertThat(diagnose(List.of(reachableMember("a", 1), reachableMember("b", 1)), state, EMPTY_JSON, EMPTY_JSON))
                .containsExactly("This cluster was created empty, but there are backups of another cluster on a");
    }

    @Test
    void slow_disks_clock_skew_and_low_disk_space_are_reported() throws Exception {
        String hour = "{\"members\":[{\"name\":\"a\",\"syncMillis\":[30,0,50]},{\"name\":\"b\",\"syncMillis\":[1]}]}";
        String state = "{\"members\":[{\"name\":\"a\",\"clockMillis\":5000,\"freeBytes\":100000000},"
                + "{\"name\":\"b\",\"clockMillis\":9000}]}";

        assertThat(diagnose(List.of(reachableMember("a", 1), reachableMember("b", 1)), state, hour, EMPTY_JSON))
                .containsExactly(
                        "The clocks of members differ by 4000 ms: a +0, b +4000",
                        "The disk of a has 100 MB free",
                        "The disk of a takes 40 ms to sync the log; a few milliseconds is normal");
    }
}
