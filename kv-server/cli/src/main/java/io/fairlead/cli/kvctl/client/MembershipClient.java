package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberListRequest;
import io.fairlead.kv.proto.MemberListResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Lists the cluster's members, resolves their IDs and endpoints, and queries them individually. */
public record MembershipClient(ClusterClient client) {
    /**
     * Matches a hexadecimal member ID. IDs are printed without leading zeros, so they can have fewer than 16 digits.
     */
    private static final Pattern ID = Pattern.compile("[0-9a-f]{13,16}");

    private static final String MEMBER_LIST = "etcdserverpb.Cluster/MemberList";
    private static final MemberListRequest LINEARIZABLE =
            MemberListRequest.newBuilder().setLinearizable(true).build();

    /** Returns the member list from any reachable member. */
    public MemberListResponse listMembers(boolean linearizable) {
        return linearizable
                ? client.callIdempotent(MEMBER_LIST, LINEARIZABLE, MemberListResponse.parser())
                : client.config().failover().run(true, (endpoint, needsLeader) -> listMembersAt(endpoint));
    }

    /** Returns a member's own list, which needs no quorum. */
    MemberListResponse listMembersAt(Endpoint endpoint) {
        return client.callForDiagnosis(
                endpoint, MEMBER_LIST, MemberListRequest.getDefaultInstance(), MemberListResponse.parser());
    }

    /** Returns the current list, or a member's own if there is no quorum. */
    private MemberListResponse listKnownMembers() {
        return client.config().failover().run(true, (endpoint, needsLeader) -> {
            try {
                return client.callMember(endpoint, MEMBER_LIST, LINEARIZABLE, MemberListResponse.parser(), true);
            } catch (CallException e) {
                if ((needsLeader && e.isNoLeader()) || !e.isUnavailableOrTimedOut() || !client.isConnected(endpoint)) {
                    throw e;
                }
                return listMembersAt(endpoint);
            }
        });
    }

    /**
     * Returns the client URLs of all members if {@code ofCluster} is true, or else the endpoints from the command line.
     */
    public List<Endpoint> resolveEndpoints(boolean ofCluster) {
        if (!ofCluster) {
            return client.endpoints();
        }
        List<Endpoint> all = new ArrayList<>();
        for (Member member : listKnownMembers().getMembersList()) {
            member.getClientURLsList().forEach(url -> all.add(Endpoint.parse(url)));
        }
        return all;
    }

    /** Queries all endpoints concurrently, so that their timeouts overlap. Returns the results in endpoint order. */
    public static <E, T> List<T> queryInParallel(List<E> endpoints, Function<E, T> query) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return endpoints.stream()
                    .map(endpoint -> CompletableFuture.supplyAsync(() -> query.apply(endpoint), threads))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CommandException known ? known : e;
        } finally {
            threads.shutdown();
        }
    }

    /**
     * Resolves a member name or hexadecimal ID to an ID. A short argument such as {@code db1}, which could be either,
     * is tried as a name first.
     */
    public long resolveId(String member) {
        if (ID.matcher(member).matches()) {
            return Long.parseUnsignedLong(member, 16);
        }
        return listMembers(true).getMembersList().stream()
                .filter(known -> known.getName().equals(member))
                .findFirst()
                .map(Member::getID)
                .orElseGet(() -> parseId(member));
    }

    private static long parseId(String member) {
        try {
            return Long.parseUnsignedLong(member, 16);
        } catch (NumberFormatException e) {
            throw CommandException.badArguments(
                    "unknown member '" + member
                            + "': run 'kvctl member list' to see the names and IDs; a member that has never started has only an ID");
        }
    }
}
