package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.Texts.bytes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires etcd locks and writes the keys that they protect. A holder can lose its lease, and so its lock, without
 * knowing it. Each write therefore checks a fencing token: the create revision of the lock key.
 */
final class Locks implements Workload {
    private static final int LOCKS = 3;
    private static final int WRITES = 10;
    private static final long TTL_SECONDS = 5;

    /** A lock that a client acquired, and may have lost since. */
    private record Owned(long lease, ByteSequence key, long fence) {}

    @Override
    public void work(Session session) throws Exception {
        try (Client client = session.connect()) {
            while (session.goesOn()) {
                String lock = "l" + session.random().nextInt(LOCKS);
                Optional<Owned> got = session.call(
                        Map.of("f", "acquire", "key", lock),
                        () -> acquire(client, lock),
                        owned -> Map.of("fence", owned.fence));
                if (got.isPresent()) {
                    use(session, client, lock, got.get());
                }
            }
        }
    }

    private static CompletableFuture<Owned> acquire(Client client, String lock) {
        return client.getLeaseClient()
                .grant(TTL_SECONDS)
                .thenCompose(lease -> client.getLockClient()
                        .lock(bytes(lock), lease.getID())
                        .thenCompose(locked -> client.getKVClient()
                                .get(locked.getKey())
                                .thenApply(found -> new Owned(
                                        lease.getID(),
                                        locked.getKey(),
                                        found.getKvs().get(0).getCreateRevision()))));
    }

    private static void use(Session session, Client client, String lock, Owned owned) throws Exception {
        boolean isOwner = true;
        for (int i = 0; i < WRITES && isOwner && session.goesOn(); i++) {
            isOwner = session.call(
                            Map.of("f", "write", "key", lock),
                            () -> write(client.getKVClient(), lock, owned),
                            answer -> Map.of(
                                    "done", answer.isSucceeded(),
                                    "fence", owned.fence,
                                    "revision", answer.getHeader().getRevision()))
                    .filter(TxnResponse::isSucceeded)
                    .isPresent();
        }
        session.call(
                Map.of("f", "release", "key", lock),
                () -> client.getLeaseClient().revoke(owned.lease),
                done -> Map.of());
    }

    private static CompletableFuture<TxnResponse> write(KV kv, String lock, Owned owned) {
        return kv.txn()
                .If(new Cmp(owned.key, Cmp.Op.EQUAL, CmpTarget.createRevision(owned.fence)))
                .Then(Op.put(bytes("protected/" + lock), bytes(Long.toString(owned.fence)), PutOption.DEFAULT))
                .commit();
    }

    @Override
    public String checkName() {
        return "former lock holders cannot write";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.FENCES);
    }
}
