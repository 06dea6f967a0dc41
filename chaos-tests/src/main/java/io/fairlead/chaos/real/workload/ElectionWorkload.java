package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Clients campaign in etcd elections, proclaim values as leader and resign, or query the current leader. Fencing tokens
 * work as in {@link LockWorkload}.
 */
final class ElectionWorkload extends ModelWorkload {
    private static final int ELECTIONS = 3;
    private static final int PROCLAMATIONS = 10;
    private static final long TTL_SECONDS = 5;

    ElectionWorkload() {
        super(HistoryModel.FENCES, "former leaders cannot proclaim");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            Election election = client.getElectionClient();
            while (session.awaitNextCall()) {
                String name = "e" + session.random().nextInt(ELECTIONS);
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

    private static void proclaimAndResign(ClientSession session, Election election, String name, LeaderKey leader)
            throws Exception {
        boolean leads = true;
        for (int i = 0; i < PROCLAMATIONS && leads && session.awaitNextCall(); i++) {
            String value = Integer.toString(i);
            leads = session.callAndRecord(
                            Map.of("f", "write", "key", name),
                            () -> election.proclaim(leader, bytes(value)),
                            done -> Map.of(
                                    "fence",
                                    leader.getRevision(),
                                    "revision",
                                    done.getHeader().getRevision()))
                    .isPresent();
        }
        session.callAndRecord(Map.of("f", "release", "key", name), () -> election.resign(leader), done -> Map.of());
    }

    /** Queries the current leader, and records the result as a write by that leader at the response's revision. */
    private static void queryLeader(ClientSession session, Election election, String name) throws Exception {
        session.callAndRecord(
                Map.of("f", "write", "key", name),
                () -> election.leader(bytes(name)).handle((found, failure) -> Optional.ofNullable(found)),
                found -> found.map(ElectionWorkload::toHistoryFields)
                        .orElse(Map.of("done", false, "fence", 0, "revision", 0)));
    }

    private static Map<String, Object> toHistoryFields(LeaderResponse response) {
        return Map.of(
                "fence",
                response.getKv().getCreateRevision(),
                "revision",
                response.getHeader().getRevision());
    }
}
