package io.fairlead.cli.kvctl.client;

import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/** Requests the status of every member. */
public final class StatusQueries {
    private static final double NANOS_PER_MILLI = 1e6;

    private StatusQueries() {}

    /** Queries the status of all listed members concurrently. */
    public static List<MemberStatus> queryAll(ClusterClient client) {
        List<Member> known;
        try {
            known = new MembershipClient(client).listMembers(false).getMembersList();
        } catch (CallException e) {
            if (!e.isUnavailableOrTimedOut()) {
                throw e;
            }
            known = List.of(); // No endpoint responds, so report on the configured endpoints instead.
        }
        List<MemberStatus> targets = new ArrayList<>();
        for (Member member : known) {
            String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
            String url = member.getClientURLsCount() == 0 ? "" : member.getClientURLs(0);
            targets.add(new MemberStatus(name, url, member.getIsLearner(), StatusResponse.getDefaultInstance(), "", 0));
        }
        if (targets.isEmpty()) {
            client.endpoints()
                    .forEach(endpoint -> targets.add(new MemberStatus(
                            endpoint.toString(),
                            endpoint.toString(),
                            false,
                            StatusResponse.getDefaultInstance(),
                            "",
                            0)));
        }
        targets.sort(Comparator.comparing(MemberStatus::name));
        List<MemberStatus> started =
                targets.stream().filter(target -> !target.endpoint().isEmpty()).toList();
        Iterator<MemberStatus> responses = MembershipClient.queryInParallel(
                        started.stream()
                                .map(target -> Endpoint.parse(target.endpoint()))
                                .toList(),
                        endpoint -> queryStatusAndLatency(client, endpoint))
                .iterator();
        return targets.stream()
                .map(target -> {
                    MemberStatus response = target.endpoint().isEmpty()
                            ? new MemberStatus(
                                    "",
                                    "",
                                    false,
                                    target.status(),
                                    "the member has never been started, or the queried member has no data yet",
                                    0)
                            : responses.next();
                    return new MemberStatus(
                            target.name(),
                            target.endpoint().isEmpty() ? "its client URL" : target.endpoint(),
                            target.isLearner(),
                            response.status(),
                            response.failure(),
                            response.millis());
                })
                .toList();
    }

    /**
     * Queries a member's status twice and times only the second request, because the first includes connecting and
     * class loading.
     */
    private static MemberStatus queryStatusAndLatency(ClusterClient client, Endpoint endpoint) {
        String target = endpoint.toString();
        try {
            StatusResponse unused = requestStatus(client, endpoint);
            long startedAt = System.nanoTime();
            StatusResponse response = requestStatus(client, endpoint);
            return new MemberStatus(
                    target, target, false, response, "", (System.nanoTime() - startedAt) / NANOS_PER_MILLI);
        } catch (CallException e) {
            if (!e.isUnavailableOrTimedOut()) {
                throw e; // A rejection, such as an authentication error, does not mean that the member is down.
            }
            return new MemberStatus(target, target, false, StatusResponse.getDefaultInstance(), e.reason(), 0);
        }
    }

    private static StatusResponse requestStatus(ClusterClient client, Endpoint endpoint) {
        return client.callMember(
                endpoint,
                "etcdserverpb.Maintenance/Status",
                StatusRequest.getDefaultInstance(),
                StatusResponse.parser());
    }
}
