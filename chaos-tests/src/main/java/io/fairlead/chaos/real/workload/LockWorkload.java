package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.fairlead.chaos.real.ClientSession;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires etcd locks and writes the keys that they protect. A holder can lose its lease, and so its lock, without
 * knowing it. Each write therefore checks a fencing token: the create revision of the lock key.
 */
final class LockWorkload extends FencingWorkload<LockWorkload.HeldLock> {

    private static final long TTL_SECONDS = 5;

    /** A lock that a client acquired, and may have lost since. */
    record HeldLock(long lease, ByteSequence key, long fence) {}

    LockWorkload() {
        super("former lock holders cannot write");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            while (session.isRunning()) {
                String lock = "l" + randomLock(session);
                Optional<HeldLock> acquired = session.callAndRecord(
                        Map.of("f", "acquire", "key", lock),
                        () -> acquire(client, lock),
                        owned -> Map.of("fence", owned.fence));
                if (acquired.isPresent()) {
                    writeAndRelease(session, client, lock, acquired.get());
                }
            }
        }
    }

    private static CompletableFuture<HeldLock> acquire(Client client, String lock) {
        return client.getLeaseClient()
                .grant(TTL_SECONDS)
                .thenCompose(lease -> client.getLockClient()
                        .lock(bytes(lock), lease.getID())
                        .thenCompose(locked -> client.getKVClient()
                                .get(locked.getKey())
                                .thenApply(found -> new HeldLock(
                                        lease.getID(),
                                        locked.getKey(),
                                        found.getKvs().get(0).getCreateRevision()))));
    }

    private void writeAndRelease(ClientSession session, Client client, String lock, HeldLock owned) throws Exception {
        writeAsCurrentAndFormerHolder(
                session,
                lock,
                owned,
                (fields, hold) -> session.callAndRecord(
                                fields,
                                () -> writeIfOwner(client.getKVClient(), lock, hold),
                                response -> Map.of(
                                        "done",
                                        response.isSucceeded(),
                                        "fence",
                                        hold.fence,
                                        "revision",
                                        response.getHeader().getRevision()))
                        .filter(TxnResponse::isSucceeded)
                        .isPresent());
        session.callAndRecord(
                Map.of("f", "release", "key", lock),
                () -> client.getLeaseClient().revoke(owned.lease),
                done -> Map.of());
    }

    private static CompletableFuture<TxnResponse> writeIfOwner(KV kv, String lock, HeldLock owned) {
        return kv.txn()
                .If(new Cmp(owned.key, Cmp.Op.EQUAL, CmpTarget.createRevision(owned.fence)))
                .Then(Op.put(bytes("protected/" + lock), bytes(Long.toString(owned.fence)), PutOption.DEFAULT))
                .commit();
    }
}
