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
    private static final String NOTHING = "{}";

    private static MemberStatus up(String name, long leader) {
        StatusResponse status = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setMemberId(1))
                .setLeader(leader)
                .setDbSize(1_000)
                .setDbSizeQuota(2_000_000)
                .build();
        return new MemberStatus(name, "http://" + name + ":2379", false, status, "", 1);
    }

    private static MemberStatus down(String name) {
        return new MemberStatus(
                name, "http://" + name + ":2379", false, StatusResponse.getDefaultInstance(), "refused", 0);
    }

    private static List<String> said(List<MemberStatus> members, String state, String hour, String calls)
            throws JsonProcessingException {
        return ClusterDiagnostics.diagnose(members, json(state), json(hour), json(calls)).stream()
                .map(ClusterDiagnostics.Finding::problem)
                .toList();
    }

    private static JsonNode json(String text) throws JsonProcessingException {
        return new ObjectMapper().readTree(text);
    }

    @Test
    void nothing_is_said_of_a_cluster_that_does_well() throws Exception {
        String hour = "{\"members\":[{\"name\":\"a\",\"syncMillis\":[0.4,0,0.6]}]}";
        String state = "{\"members\":[{\"name\":\"a\",\"clockMillis\":5000},{\"name\":\"b\",\"clockMillis\":5900}]}";

        assertThat(said(List.of(up("a", 1), up("b", 1), up("c", 1)), state, hour, NOTHING))
                .isEmpty();
    }

    @Test
    void too_few_members_are_why_there_is_no_leader() throws Exception {
        assertThat(said(List.of(up("a", 0), down("b"), down("c")), NOTHING, NOTHING, NOTHING))
                .containsExactly(
                        "b is unreachable at http://b:2379: refused",
                        "c is unreachable at http://c:2379: refused",
                        "There is no leader, so writes fail: 1 of 3 voting members are reachable, and the quorum is 2");
    }

    @Test
    void of_a_cluster_that_nobody_describes_only_the_silence_is_told() throws Exception {
        MemberStatus nobody = new MemberStatus(
                "10.0.0.1:2379", "10.0.0.1:2379", false, StatusResponse.getDefaultInstance(), "refused", 0);

        assertThat(said(List.of(nobody), NOTHING, NOTHING, NOTHING))
                .containsExactly("10.0.0.1:2379 is unreachable: refused");
    }

    @Test
    void one_that_is_cut_off_is_told_from_an_election_that_does_not_end() throws Exception {
        assertThat(said(List.of(up("a", 1), up("b", 1), up("c", 0)), NOTHING, NOTHING, NOTHING))
                .containsExactly("c has no leader, but other members do");
        assertThat(said(List.of(up("a", 0), up("b", 0), up("c", 0)), NOTHING, NOTHING, NOTHING))
                .containsExactly("There is no leader, although 3 of 3 voting members are reachable");
    }

    @Test
    void slow_disks_wrong_clocks_and_full_disks_are_named() throws Exception {
        String hour = "{\"members\":[{\"name\":\"a\",\"syncMillis\":[30,0,50]},{\"name\":\"b\",\"syncMillis\":[1]}]}";
        String state = "{\"members\":[{\"name\":\"a\",\"clockMillis\":5000,\"freeBytes\":100000000},"
                + "{\"name\":\"b\",\"clockMillis\":9000}]}";

        assertThat(said(List.of(up("a", 1), up("b", 1)), state, hour, NOTHING))
                .containsExactly(
                        "The clocks of members differ by 4000 ms: a +0, b +4000",
                        "The disk of a has 100 MB free",
                        "The disk of a takes 40 ms to sync the log; a few milliseconds is normal");
    }
}
