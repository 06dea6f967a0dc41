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
    /** As members print theirs, which has a leading zero less now and then. */
    private static final Pattern ID = Pattern.compile("[0-9a-f]{13,16}");

    /** All of them, as the one who is asked knows them. */
    public MemberListResponse list(boolean linearizable) {
        return client.read(
                "etcdserverpb.Cluster/MemberList",
                MemberListRequest.newBuilder().setLinearizable(linearizable).build(),
                MemberListResponse.parser());
    }

    /** The endpoints of the command line, or those that all members say they have. */
    public List<Endpoint> endpoints(boolean ofCluster) {
        if (!ofCluster) {
            return client.endpoints();
        }
        List<Endpoint> all = new ArrayList<>();
        for (Member member : list(true).getMembersList()) {
            member.getClientURLsList().forEach(url -> all.add(Endpoint.parse(url)));
        }
        return all;
    }

    /** Asks them all at once, since those that are down take time; the answers are in the order of the endpoints. */
    public static <T> List<T> queryInParallel(List<Endpoint> endpoints, Function<Endpoint, T> question) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return endpoints.stream()
                    .map(endpoint -> CompletableFuture.supplyAsync(() -> question.apply(endpoint), threads))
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

    /** The id of a member that is named by it, in hexadecimal digits, or by its name, which may look like one: {@code db1}. */
    public long resolveId(String member) {
        if (ID.matcher(member).matches()) {
            return Long.parseUnsignedLong(member, 16);
        }
        return list(true).getMembersList().stream()
                .filter(known -> known.getName().equals(member))
                .findFirst()
                .map(Member::getID)
                .orElseGet(() -> parseId(member));
    }

    private static long parseId(String member) {
        try {
            return Long.parseUnsignedLong(member, 16);
        } catch (NumberFormatException e) {
            throw new CommandException(
                    CommandException.BAD_ARGUMENTS,
                    "unknown member '" + member
                            + "': run 'kvctl member list' to see the names and IDs; a member that has never started has only an ID");
        }
    }
}
