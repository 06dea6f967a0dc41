package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import java.security.SecureRandom;
import java.util.concurrent.CompletionStage;

/**
 * Creates, resumes, renews and closes ZooKeeper sessions. A session is a lease with the same ID, and a key that holds
 * the timeout and a password digest. Each connection that attaches to a session rewrites the key, which fences off the
 * previous connection on any member.
 */
record SessionTracker(Replica replica, TreeCache treeCache) {
    static final int MIN_TIMEOUT_MILLIS = 4_000;
    static final int MAX_TIMEOUT_MILLIS = ZooKeeperLimits.SESSION_TIMEOUT.maxInt();
    private static final int PASSWORD_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A session as held by one connection, which attached to it at {@code attachRevision}. */
    record Session(long id, ByteString password, int timeoutMillis, long attachRevision) {
        static final Session EXPIRED = new Session(0, ByteString.copyFrom(new byte[PASSWORD_BYTES]), 0, 0);
    }

    CompletionStage<Session> create(int requestedMillis) {
        int timeout = Math.max(
                MIN_TIMEOUT_MILLIS,
                ZooKeeperLimits.SESSION_TIMEOUT.isExceededBy(requestedMillis) ? MAX_TIMEOUT_MILLIS : requestedMillis);
        byte[] password = new byte[PASSWORD_BYTES];
        RANDOM.nextBytes(password);
        return StoreOps.grantLease(replica, Caller.SERVER, (timeout + 999) / 1000)
                .thenCompose(id -> attach(id, ByteString.copyFrom(password), timeout, false));
    }

    CompletionStage<Session> resume(long id, ByteString password) {
        return replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Freshness.LINEARIZABLE,
                        Length.SHORT,
                        store -> StoreOps.read(store, StoreOps.key(TreePaths.session(id))))
                .thenCompose(found -> {
                    String[] stored = (found.getKvsCount() == 0
                                    ? ""
                                    : found.getKvs(0).getValue().toStringUtf8())
                            .split(" ", 2);
                    if (!stored[0].equals(ConnectionCredentials.digest("SHA-256", password))) {
                        return completedFuture(Session.EXPIRED);
                    }
                    return renew(id)
                            .thenCompose(isAlive -> isAlive
                                    ? attach(id, password, Integer.parseInt(stored[1]), true)
                                    : completedFuture(Session.EXPIRED));
                });
    }

    /** Resuming only replaces the session's key, so a full store accepts it: otherwise a live session would expire. */
    private CompletionStage<Session> attach(long id, ByteString password, int timeout, boolean resumes) {
        ByteString value = ByteString.copyFromUtf8(ConnectionCredentials.digest("SHA-256", password) + " " + timeout);
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setTxn(TxnRequest.newBuilder().addSuccess(StoreOps.put(TreePaths.session(id), value, id)))
                .setIgnoresQuota(resumes)
                .build();
        return AtomicWrites.execute(replica, Caller.SERVER, write)
                .thenApply(response ->
                        new Session(id, password, timeout, response.getHeader().getRevision()))
                .thenCompose(session ->
                        treeCache.awaitRevision(session.attachRevision).thenApply(any -> session));
    }

    CompletionStage<Boolean> renew(long id) {
        return replica.renew(Caller.SERVER, id).thenApply(seconds -> seconds > 0);
    }

    /** Closes a session. Completes when its ephemeral nodes have been deleted. */
    CompletionStage<Long> close(long id) {
        return replica.write(
                        Caller.SERVER,
                        KvCommand.Kind.LEASE_REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(id).build())
                .thenCompose(result -> treeCache.awaitRevision(
                        RefusedException.throwIfError(result).revision()));
    }
}
