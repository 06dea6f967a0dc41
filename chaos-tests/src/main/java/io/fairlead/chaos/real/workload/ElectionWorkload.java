package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.fairlead.chaos.real.ClientSession;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Clients campaign in etcd elections, proclaim values as leader and resign, or query the current leader. Fencing tokens
 * work as in {@link LockWorkload}.
 */
final class ElectionWorkload extends FencingWorkload<LeaderKey> {

    private static final long TTL_SECONDS = 5;
    private static final Map<String, Object> NOT_WRITTEN = Map.of("done", false, "fence", 0, "revision", 0);

    ElectionWorkload() {
        super("former leaders cannot proclaim");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            Election election = client.getElectionClient();
            while (session.isRunning()) {
                String name = "e" + randomLock(session);
                if (session.random().nextInt(4) > 0) {
                    queryLeader(session, election, name);
                    continue;
                }
                Optional<LeaderKey> elected = session.callAndRecord(
                        Map.of("f", "acquire", "key", name),
                        () -> campaign(client, name),
                        leader -> Map.of("fence", leader.getRevision()));
                if (elected.isPresent()) {
                    proclaimAndResign(session, election, name, elected.get());
                }
            }
        }
    }

    private static CompletableFuture<LeaderKey> campaign(Client client, String name) {
        return client.getLeaseClient()
                .grant(TTL_SECONDS)
                .thenCompose(lease -> client.getElectionClient()
                        .campaign(bytes(name), lease.getID(), bytes("elected"))
                        .thenApply(elected -> elected.getLeader()));
    }

    private void proclaimAndResign(ClientSession session, Election election, String name, LeaderKey leader)
            throws Exception {
        writeAsCurrentAndFormerHolder(
                session,
                name,
                leader,
                (fields, key) -> session.callAndRecord(
                                fields,
                                () -> emptyIfRefused(
                                        election.proclaim(key, bytes("proclaimed")), NotLeaderException.class),
                                result -> result.map(done -> toHistoryFields(key.getRevision(), done))
                                        .orElse(NOT_WRITTEN))
                        .flatMap(result -> result)
                        .isPresent());
        session.callAndRecord(Map.of("f", "release", "key", name), () -> election.resign(leader), done -> Map.of());
    }

    /** Queries the current leader, and records the result as a write by that leader at the response's revision. */
    private static void queryLeader(ClientSession session, Election election, String name) throws Exception {
        session.callAndRecord(
                Map.of("f", "write", "op", "query the leader", "key", name),
                () -> emptyIfRefused(election.leader(bytes(name)), NoLeaderException.class),
                result -> result.map(found -> toHistoryFields(found.getKv().getCreateRevision(), found))
                        .orElse(NOT_WRITTEN));
    }

    /** Turns one kind of error into an empty result. All other errors remain failed calls. */
    private static <T> CompletableFuture<Optional<T>> emptyIfRefused(
            CompletableFuture<T> call, Class<? extends Exception> refusal) {
        return call.thenApply(Optional::of)
                .exceptionallyCompose(failure -> refusal.isInstance(failure.getCause())
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private static Map<String, Object> toHistoryFields(long fence, Response response) {
        return Map.of("fence", fence, "revision", response.getHeader().getRevision());
    }
}
