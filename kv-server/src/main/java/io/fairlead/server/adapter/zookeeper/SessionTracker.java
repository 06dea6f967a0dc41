package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates, resumes, renews and closes ZooKeeper sessions. A session is a lease with the same ID, and a key that holds
 * the timeout and a password digest. Each connection that attaches to a session rewrites the key, which fences off the
 * previous connection on any member. A second key lists the session's owners, once it has any.
 *
 * <p>A client authenticates only after it has a session, so these writes are the server's. {@link SessionOwners}
 * decides whether they may continue.
 *
 * <p><b>Threads:</b> the adapter's event loop.
 */
final class SessionTracker {
    private static final int PASSWORD_BYTES = 16;
    private static final Pattern SEQUENTIAL = Pattern.compile("[0-9]{10}$");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Replica replica;
    private final TreeCache treeCache;
    private final SessionOwners owners;

    /** The attach revisions of the sessions without an owner whose connections have closed, oldest first. */
    private final Map<Long, Long> abandoned = new LinkedHashMap<>();

    /** A session as held by one connection, which attached to it at {@code attachRevision}. */
    record Session(long id, ByteString password, int timeoutMillis, long attachRevision, List<Login> owners) {
        static final Session EXPIRED = new Session(0, ByteString.copyFrom(new byte[PASSWORD_BYTES]), 0, 0, List.of());
    }

    SessionTracker(Replica replica, TreeCache treeCache, SessionOwners owners) {
        this.replica = replica;
        this.treeCache = treeCache;
        this.owners = owners;
    }

    CompletionStage<Session> create(int timeout) {
        byte[] password = new byte[PASSWORD_BYTES];
        RANDOM.nextBytes(password);
        return StoreOps.grantLease(replica, Caller.SERVER, (timeout + 999) / 1000)
                .thenCompose(
                        id -> attach(new Session(id, ByteString.copyFrom(password), timeout, 0, List.of()), false));
    }

    CompletionStage<Session> resume(long id, ByteString password) {
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.SHORT, store -> find(store, id, password))
                .thenCompose(found -> found.id == 0
                        ? completedFuture(found)
                        : treeCache
                                .awaitRevision(replica.revision())
                                .thenComposeAsync(any -> resume(found), treeCache.loop()));
    }

    private static Session find(KvStore store, long id, ByteString password) {
        String[] stored =
                valueOf(store, TreePaths.sessionKey(id)).toStringUtf8().split(" ", 2);
        return stored[0].equals(ConnectionCredentials.digest("SHA-256", password))
                ? new Session(id, password, Integer.parseInt(stored[1]), 0, Login.decode(valueOf(store, ownersKey(id))))
                : Session.EXPIRED;
    }

    private static ByteString valueOf(KvStore store, String key) {
        RangeResponse found = StoreOps.read(store, StoreOps.key(key));
        return found.getKvsCount() == 0 ? ByteString.EMPTY : found.getKvs(0).getValue();
    }

    private static String ownersKey(long id) {
        return TreePaths.OWNERS + Long.toHexString(id);
    }

    private CompletionStage<Session> resume(Session found) {
        if (!owners.mayContinue(found, true)) {
            return end(found.id).handle((zxid, failure) -> Session.EXPIRED); // At the latest, its lease expires.
        }
        return renew(found.id).thenCompose(isAlive -> isAlive ? attach(found, true) : completedFuture(Session.EXPIRED));
    }

    /** Resuming only replaces the session's key, so a full store accepts it: otherwise a live session would expire. */
    private CompletionStage<Session> attach(Session wanted, boolean resumes) {
        long id = wanted.id;
        ByteString value = ByteString.copyFromUtf8(
                ConnectionCredentials.digest("SHA-256", wanted.password) + " " + wanted.timeoutMillis);
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setTxn(TxnRequest.newBuilder().addSuccess(StoreOps.put(TreePaths.sessionKey(id), value, id)))
                .setIgnoresQuota(resumes)
                .build();
        return AtomicWrites.execute(replica, Caller.SERVER, write)
                .thenApply(response -> new Session(
                        id,
                        wanted.password,
                        wanted.timeoutMillis,
                        response.getHeader().getRevision(),
                        wanted.owners))
                .thenCompose(session ->
                        treeCache.awaitRevision(session.attachRevision).thenApply(any -> session));
    }

    /** Stores another owner. A full store accepts it, because an operator needs a session to delete nodes. */
    CompletionStage<Session> addOwner(Session session, Login owner) {
        List<Login> all =
                Stream.concat(session.owners.stream(), Stream.of(owner)).toList();
        ZooKeeperLimits.SESSION_OWNERS.check(all.size());
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setTxn(TxnRequest.newBuilder()
                        .addCompare(StoreOps.unchanged(TreePaths.sessionKey(session.id), session.attachRevision))
                        .addSuccess(StoreOps.put(ownersKey(session.id), Login.encode(all), session.id)))
                .setIgnoresQuota(true)
                .build();
        return AtomicWrites.execute(replica, Caller.SERVER, write).thenApply(response -> {
            Reason.SESSION_MOVED.throwUnless(response.getSucceeded());
            return new Session(session.id, session.password, session.timeoutMillis, session.attachRevision, all);
        });
    }

    /**
     * Notes that a session has lost its connection. Anybody can open sessions, so without a bound on those that have
     * neither an owner nor nodes, one client could use up the sessions of all users.
     */
    void disconnected(Session session) {
        if (session.id == 0
                || !session.owners.isEmpty()
                || owners.authRevision() == 0
                || !isUnused(session.id, session.attachRevision)) {
            return;
        }
        abandoned.put(session.id, session.attachRevision);
        if (abandoned.size() > ZooKeeperLimits.ABANDONED_SESSIONS.max()) {
            long oldest = abandoned.keySet().iterator().next();
            if (isUnused(oldest, Objects.requireNonNull(abandoned.remove(oldest)))) {
                ZooKeeperLimits.ABANDONED_SESSIONS.count();
                var unused = close(oldest);
            }
        }
    }

    private boolean isUnused(long id, long attachRevision) {
        return treeCache.tree().attachRevision(id) == attachRevision
                && treeCache.tree().ephemerals(id, "").isEmpty();
    }

    CompletionStage<Boolean> renew(long id) {
        return replica.renew(Caller.SERVER, id).thenApply(seconds -> seconds > 0);
    }

    /**
     * Closes a session. Completes when its ephemeral nodes have been deleted. Its service znodes are deleted first,
     * because one that is deleted with its session counts as expired.
     */
    CompletionStage<Long> close(long id) {
        return deleteEphemerals(
                        id,
                        path -> replica.supports(Feature.SILENT_INSTANCES)
                                && owners.services().isInstancePath(path))
                .thenCompose(this::revoke);
    }

    /**
     * Ends a session against the will of its client, which may trust its locks until the session timeout, as ZooKeeper
     * allows. Locks and elections use sequential nodes, so those stay until the lease expires.
     */
    CompletionStage<Long> end(long id) {
        Predicate<String> isLock =
                path -> SEQUENTIAL.matcher(path).find() && !owners.services().isInstancePath(path);
        if (treeCache.tree().ephemerals(id, "").stream().noneMatch(isLock)) {
            return close(id);
        }
        // Without its key, the session cannot be resumed.
        return replica.write(
                        Caller.SERVER,
                        KvCommand.Kind.DELETE_RANGE,
                        StoreOps.delete(TreePaths.sessionKey(id)).getRequestDeleteRange())
                .thenCombine(deleteEphemerals(id, isLock.negate()), (result, any) -> result.revision());
    }

    private CompletionStage<Long> deleteEphemerals(long id, Predicate<String> isSelected) {
        DataTree tree = treeCache.tree();
        List<TreeOp> deletions = tree.ephemerals(id, "").stream()
                .filter(isSelected)
                .map(path ->
                        TreeOps.delete(path).setMzxid(tree.get(path).getMzxid()).build())
                .toList();
        return treeCache.writeEach(0, deletions).handle((any, failure) -> id);
    }

    private CompletionStage<Long> revoke(long id) {
        return replica.write(
                        Caller.SERVER,
                        KvCommand.Kind.LEASE_REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(id).build())
                .thenCompose(result -> treeCache.awaitRevision(
                        RefusedException.throwIfError(result).revision()));
    }
}
