package io.fairlead.server.observability.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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

    /** Returns the problems and remedies, given the names of the members in repair mode. */
    private static String explain(List<MemberStatus> members, String... inRepair) {
        ObjectNode state = new ObjectMapper().createObjectNode();
        ArrayNode states = state.putArray("members");
        for (String name : inRepair) {
            states.addObject().put("name", name).put("isInRepair", true);
        }
        return ClusterDiagnostics.diagnose(members, state, MissingNode.getInstance(), MissingNode.getInstance())
                .toString();
    }

    @Test
    void missing_leader_is_attributed_to_repair_mode_if_the_others_are_no_quorum() {
        assertThat(explain(List.of(unreachableMember("a"), reachableMember("b", 0), reachableMember("c", 0)), "b"))
                .contains("repair mode do not count for an election: b", "bring the unreachable members back")
                .doesNotContain("firewalls", "member replace");

        assertThat(explain(List.of(unreachableMember("a"), reachableMember("b", 0), unreachableMember("c")), "b"))
                .contains("only members in repair mode are reachable: b")
                .doesNotContain("force-new-cluster");

        List<MemberStatus> all = List.of(reachableMember("a", 0), reachableMember("b", 0), reachableMember("c", 0));
        assertThat(explain(all, "b", "c")).contains("election: b, c", "force-new-cluster");
        assertThat(explain(all, "b")).contains("firewalls").doesNotContain("repair mode");
        assertThat(explain(all, "a", "b", "c")).contains("firewalls").doesNotContain("repair mode");
    }

    @Test
    void quorum_loss_is_not_concluded_from_a_partial_view() {
        assertThat(explain(List.of(reachableMember("a", 1), unreachableMember("b"), unreachableMember("c"))))
                .doesNotContain("no leader", "force-new-cluster");

        JsonNode none = MissingNode.getInstance();
        List<MemberStatus> cutOff = List.of(reachableMember("a", 0), unreachableMember("b"), unreachableMember("c"));
        assertThat(ClusterDiagnostics.diagnoseAsMember(cutOff, none, none, none).toString())
                .contains("may be cut off")
                .doesNotContain("force-new-cluster");
    }

    @Test
    void replacing_a_member_is_suggested_only_with_a_leader_and_a_quorum() {
        assertThat(explain(List.of(reachableMember("a", 1), reachableMember("b", 1), unreachableMember("c"))))
                .contains("member replace c");
        assertThat(explain(List.of(reachableMember("a", 1), unreachableMember("b"), unreachableMember("c"))))
                .contains("keep its data")
                .doesNotContain("member replace");
    }

    @Test
    void missing_leader_is_attributed_to_another_cluster_id() {
        StatusResponse status = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setClusterId(0xf2))
                .build();
        MemberStatus foreign = new MemberStatus("b", "http://b:2379", false, status, "", 1);

        assertThat(explain(List.of(unreachableMember("a"), foreign, reachableMember("c", 0)), "b"))
                .contains("different cluster IDs", "b f2")
                .doesNotContain("firewalls", "member replace");
        assertThat(explain(List.of(reachableMember("a", 1), foreign, reachableMember("c", 1))))
                .contains("different cluster IDs")
                .doesNotContain("network");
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

    @Test
    void member_that_rejects_the_client_certificate_is_not_reported_as_down() throws Exception {
        String failure = "TLS handshake failed: Received fatal alert: bad_certificate";
        MemberStatus strict =
                new MemberStatus("c", "https://c:2379", false, StatusResponse.getDefaultInstance(), failure, 0);

        assertThat(diagnose(
                        List.of(reachableMember("a", 1), reachableMember("b", 1), strict),
                        EMPTY_JSON,
                        EMPTY_JSON,
                        EMPTY_JSON))
                .containsExactly("c is running, but rejects this client: " + failure);
    }
}
