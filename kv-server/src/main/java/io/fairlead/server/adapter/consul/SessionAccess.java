package io.fairlead.server.adapter.consul;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.StoreOps;
import java.util.Optional;

/**
 * Decides who may use a session. Its ID is no secret, because every reader of a locked key sees it. A session belongs to
 * its owner and to the root role. One without an owner belongs to the users who may change all keys that it holds.
 *
 * <p><b>Threads:</b> any.
 */
record SessionAccess(KvLayout layout) {
    static final KeyRange ALL = StoreOps.range(KvLayout.SESSIONS);

    /**
     * A key that entitles a user to have sessions, and that authorizes their writes: any Consul key that the user may
     * change. Roles of the previous release have a permission on the session records instead.
     */
    Optional<ByteString> permissionKey(Rights rights) {
        if (hasRecordPermission(rights)) {
            return Optional.of(ConsulKvSnapshot.startOf(ALL));
        }
        return layout.readableRanges("", true, rights).stream()
                .flatMap(readable -> rights.writable(readable).stream())
                .findFirst()
                .map(ConsulKvSnapshot::startOf);
    }

    private static boolean hasRecordPermission(Rights rights) {
        return rights.mayRead(ALL) && rights.mayWrite(ALL);
    }

    boolean mayHaveSessions(Rights rights) {
        return permissionKey(rights).isPresent();
    }

    /** The requirement for creating, renewing or destroying a session. It does not depend on what is stored. */
    Need changing(String id) {
        return new Need.OnRange(KvLayout.single(KvLayout.SESSIONS + id), (rights, attached) -> mayHaveSessions(rights));
    }

    /** Whether there can be sessions that a user may see. */
    boolean maySeeAny(Rights rights) {
        return rights.mayRead(ALL) || mayHaveSessions(rights);
    }

    /** Whether a session is in a user's lists. */
    static boolean isListed(ConsulSession session, Rights rights) {
        return session.owner().isEmpty()
                ? rights.mayRead(ALL)
                : rights.isRoot() || session.owner().equals(rights.user());
    }

    /** Whether a user may read and renew a session of a snapshot, and lock with it. May scan all locks. */
    boolean mayUse(KvStore store, ConsulKvSnapshot snapshot, String id, Rights rights) {
        // As in the previous release, which also spares its clients the scan.
        return (hasRecordPermission(rights) && ownerOf(snapshot, id).isEmpty())
                || mayDestroy(store, snapshot, id, rights);
    }

    /** Whether a user may end a session of a snapshot. May scan all locks. */
    boolean mayDestroy(KvStore store, ConsulKvSnapshot snapshot, String id, Rights rights) {
        if (rights.isRoot() || snapshot.modRevision(KvLayout.SESSIONS + id) == 0) {
            return true;
        }
        String owner = ownerOf(snapshot, id);
        if (!owner.isEmpty()) {
            return owner.equals(rights.user());
        }
        if (!mayHaveSessions(rights)) {
            return false;
        }
        RangeCursor holders = new RangeCursor(store, StoreOps.prefix(KvLayout.LOCK_HOLDER), snapshot.revision());
        ByteString wanted = KvLayout.bytes(id);
        return JsonStream.untilNull(holders::next)
                .allMatch(holder -> !holder.getValue().equals(wanted) || mayHold(holder, rights));
    }

    /** Whether a user may change the key of a {@link KvLayout#LOCK_HOLDER} record. */
    boolean mayHold(KeyValue holder, Rights rights) {
        return layout.mayChangeKeyOf(KvLayout.LOCK_HOLDER, holder.getKey(), rights);
    }

    private static String ownerOf(ConsulKvSnapshot snapshot, String id) {
        ConsulSession session = snapshot.session(id);
        return session == null ? "" : session.owner();
    }
}
