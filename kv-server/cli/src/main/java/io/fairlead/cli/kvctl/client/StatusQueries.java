package io.fairlead.cli.kvctl.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Requests the status of every member. */
public final class StatusQueries {
    private static final double NANOS_PER_MILLI = 1e6;

    /** A member that was just cut off still names a leader, but has an older term. */
    private static final Comparator<StatusResponse> MOST_CURRENT_FIRST = Comparator.comparing(
                    (StatusResponse status) -> status.getLeader() != 0)
            .thenComparingLong(StatusResponse::getRaftTerm)
            .thenComparingLong(StatusResponse::getRaftAppliedIndex)
            .reversed();

    private StatusQueries() {}

    private record Probe(
            Endpoint endpoint,
            StatusResponse status,
            @Nullable CallException failure,
            double millis) {
        MemberStatus as(String name, String url, boolean isLearner) {
            return new MemberStatus(name, url, isLearner, status, failure == null ? "" : failure.reason(), millis);
        }

        MemberStatus unlisted() {
            return as(endpoint.text(), endpoint.text(), false);
        }
    }

    /** Queries all endpoints, and all members that the most current of them lists. */
    public static List<MemberStatus> queryAll(ClusterClient client) {
        List<Probe> probes = probeEndpoints(client);
        List<Member> members = listMembers(client, probes);
        List<Endpoint> remaining = members.stream()
                .filter(member ->
                        member.getClientURLsCount() > 0 && find(probes, member).isEmpty())
                .map(member -> Endpoint.parse(member.getClientURLs(0)))
                .toList();
        probes.addAll(MembershipClient.queryInParallel(remaining, endpoint -> probe(client, endpoint)));
        return (members.isEmpty()
                        ? probes.stream().map(Probe::unlisted)
                        : members.stream().map(member -> statusOf(member, probes)))
                .sorted(Comparator.comparing(MemberStatus::name))
                .toList();
    }

    /**
     * Returns the endpoints that respond, the most current first.
     *
     * @throws CallException if none does
     */
    public static List<MemberStatus> queryEndpoints(ClusterClient client) {
        List<Probe> probes = probeEndpoints(client);
        List<CallException> failures = failuresOf(probes);
        if (failures.size() == probes.size()) {
            throw failures.get(0).among(failures);
        }
        return probes.stream()
                .map(Probe::unlisted)
                .filter(MemberStatus::isReachable)
                .toList();
    }

    /** The responses of the diagnostic routes. One that fails is a missing node, so that the rest is still shown. */
    public record Details(JsonNode state, JsonNode hour, JsonNode slowCalls) {}

    /** Requests all routes at once, because each waits for the members that hang. */
    public static Details queryDetails(ClusterClient client, long samplesAfterSecond) {
        HttpApiClient http = new HttpApiClient(client.config());
        List<JsonNode> responses = MembershipClient.queryInParallel(
                List.of("members?stale", "hour?stale&after=" + samplesAfterSecond, "slow-calls?stale"),
                route -> fetch(http, "/cluster/v1/" + route));
        return new Details(responses.get(0), responses.get(1), responses.get(2));
    }

    private static JsonNode fetch(HttpApiClient http, String path) {
        try {
            return http.getJsonIfSupported(path).orElse(MissingNode.getInstance());
        } catch (CallException e) {
            return MissingNode.getInstance();
        }
    }

    private static List<Probe> probeEndpoints(ClusterClient client) {
        List<Probe> probes = new ArrayList<>(
                MembershipClient.queryInParallel(client.endpoints(), endpoint -> probe(client, endpoint)));
        List<CallException> failures = failuresOf(probes);
        // If another member accepts the credentials, a rejection only shows that this one has outdated users.
        if (failures.size() == probes.size()) {
            for (CallException failure : failures) {
                if (!failure.isUnavailableOrTimedOut()) {
                    throw failure;
                }
            }
        }
        probes.sort(Comparator.comparing(Probe::status, MOST_CURRENT_FIRST));
        return probes;
    }

    private static List<CallException> failuresOf(List<Probe> probes) {
        return probes.stream()
                .flatMap(probe -> Stream.ofNullable(probe.failure))
                .toList();
    }

    private static List<Member> listMembers(ClusterClient client, List<Probe> probes) {
        for (Probe probe : probes) {
            try {
                if (probe.failure == null) {
                    client.config().failover().prefer(probe.endpoint);
                    return new MembershipClient(client)
                            .listMembersAt(probe.endpoint)
                            .getMembersList();
                }
            } catch (CallException e) {
                if (!e.isUnavailableOrTimedOut()) {
                    throw e;
                }
            }
        }
        return List.of();
    }

    /** Also matches by ID, because the advertised URL of a member behind a forwarded port is not reachable. */
    private static Optional<Probe> find(List<Probe> probes, Member member) {
        return probes.stream()
                .filter(probe -> probe.status.getHeader().getMemberId() == member.getID()
                        || member.getClientURLsList().contains(probe.endpoint.text()))
                .findFirst();
    }

    private static MemberStatus statusOf(Member member, List<Probe> probes) {
        String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
        String url = member.getClientURLsCount() == 0 ? "its client URL" : member.getClientURLs(0);
        return find(probes, member)
                .map(probe -> probe.as(name, url, member.getIsLearner()))
                .orElseGet(() -> new MemberStatus(
                        name,
                        url,
                        member.getIsLearner(),
                        StatusResponse.getDefaultInstance(),
                        "the member has never been started, or the queried member has no data yet",
                        0));
    }

    /**
     * Queries a member's status twice and times only the second request, because the first includes connecting and
     * class loading. Without a leader, the time is that of a failing login, and is not reported.
     */
    private static Probe probe(ClusterClient client, Endpoint endpoint) {
        try {
            StatusResponse status = client.status(endpoint);
            if (status.getLeader() == 0 && client.config().user() != null) {
                return new Probe(endpoint, status, null, 0);
            }
            long startedAt = System.nanoTime();
            status = client.status(endpoint);
            return new Probe(endpoint, status, null, (System.nanoTime() - startedAt) / NANOS_PER_MILLI);
        } catch (CallException e) {
            return new Probe(endpoint, StatusResponse.getDefaultInstance(), e, 0);
        }
    }
}
