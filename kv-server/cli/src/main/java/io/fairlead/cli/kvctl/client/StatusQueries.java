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
            known = new MembershipClient(client).list(false).getMembersList();
        } catch (CallException e) {
            if (!e.isUnavailableOrTimedOut()) {
                throw e;
            }
            known = List.of(); // No endpoint responds, so report on the configured endpoints instead.
        }
        List<MemberStatus> places = new ArrayList<>();
        for (Member member : known) {
            String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
            String url = member.getClientURLsCount() == 0 ? "" : member.getClientURLs(0);
            places.add(new MemberStatus(name, url, member.getIsLearner(), StatusResponse.getDefaultInstance(), "", 0));
        }
        if (places.isEmpty()) {
            client.endpoints()
                    .forEach(endpoint -> places.add(new MemberStatus(
                            endpoint.toString(),
                            endpoint.toString(),
                            false,
                            StatusResponse.getDefaultInstance(),
                            "",
                            0)));
        }
        places.sort(Comparator.comparing(MemberStatus::name));
        List<MemberStatus> started =
                places.stream().filter(place -> !place.endpoint().isEmpty()).toList();
        Iterator<MemberStatus> answers = MembershipClient.queryInParallel(
                        started.stream()
                                .map(place -> Endpoint.parse(place.endpoint()))
                                .toList(),
                        endpoint -> query(client, endpoint))
                .iterator();
        return places.stream()
                .map(place -> {
                    MemberStatus answer = place.endpoint().isEmpty()
                            ? new MemberStatus(
                                    "",
                                    "",
                                    false,
                                    place.status(),
                                    "the member has never been started, or the queried member has no data yet",
                                    0)
                            : answers.next();
                    return new MemberStatus(
                            place.name(),
                            place.endpoint().isEmpty() ? "its client URL" : place.endpoint(),
                            place.isLearner(),
                            answer.status(),
                            answer.failure(),
                            answer.millis());
                })
                .toList();
    }

    /**
     * Queries a member's status twice and times only the second request, because the first includes connecting and
     * class loading.
     */
    private static MemberStatus query(ClusterClient client, Endpoint endpoint) {
        String place = endpoint.toString();
        try {
            StatusResponse unused = status(client, endpoint);
            long began = System.nanoTime();
            StatusResponse said = status(client, endpoint);
            return new MemberStatus(place, place, false, said, "", (System.nanoTime() - began) / NANOS_PER_MILLI);
        } catch (CallException e) {
            if (!e.isUnavailableOrTimedOut()) {
                throw e; // A rejection, such as an authentication error, does not mean that the member is down.
            }
            return new MemberStatus(place, place, false, StatusResponse.getDefaultInstance(), e.reason(), 0);
        }
    }

    private static StatusResponse status(ClusterClient client, Endpoint endpoint) {
        return client.callMember(
                endpoint,
                "etcdserverpb.Maintenance/Status",
                StatusRequest.getDefaultInstance(),
                StatusResponse.parser());
    }
}
