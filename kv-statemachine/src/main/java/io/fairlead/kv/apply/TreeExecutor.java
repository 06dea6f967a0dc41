package io.fairlead.kv.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeResponse;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.tree.TreeEdit;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes the writes of ZooKeeper's clients, a revision each.
 *
 * <p><b>Threads:</b> the applier.
 */
public final class TreeExecutor {
    private final MvccWriter keys;
    private final LimitTable limits;
    private final LeaseTable leases;
    private final StoredVersion found = new StoredVersion();

    /** Changes go to {@code store}. */
    public TreeExecutor(StoreWriter store) {
        keys = store.keys();
        limits = store.limits();
        leases = store.leases();
    }

    /** Answers with the body of a {@code TreeResponse}, if the command {@code isAwaited}. */
    public KvResult execute(TreeRequest request, boolean isAwaited) {
        TreeResponse.Builder response = TreeResponse.newBuilder();
        for (TreeWrite write : request.getWritesList()) {
            TreeWriteResult.Builder result = TreeWriteResult.newBuilder();
            try {
                requireSession(request);
                TreeEdit edit = new TreeEdit(this::get, keys.revision() + 1, request);
                write.getOpsList().forEach(op -> result.addOps(edit.apply(op)));
                requireRoom(edit);
                keys.beginWrite();
                store(edit);
                keys.endWrite();
            } catch (TreeException e) {
                result.setError(e.reason().code());
            }
            response.addWrites(result.setRevision(keys.revision()));
        }
        return isAwaited ? KvResult.of(keys.revision(), response.build().toByteArray()) : KvResult.of(keys.revision());
    }

    /** What a client has sent on a connection that it has left must not happen behind what it sends on the next. */
    private void requireSession(TreeRequest request) {
        long session = request.getSession();
        if (session != 0) {
            Reason.SESSION_EXPIRED.unless(
                    keys.get(TreePaths.session(session).getBytes(UTF_8), 0, false, found) && found.lease() == session);
            Reason.SESSION_MOVED.unless(found.modRevision() == request.getAttachment());
        }
    }

    private void requireRoom(TreeEdit edit) {
        if (limits.limits().isEmpty()) {
            return;
        }
        limits.begin();
        edit.changes().forEach((key, value) -> {
            if (value.orElse(null) instanceof Znode node) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(node.toByteString())
                        .build();
                Reason.QUOTA_EXCEEDED.unless(limits.refusal(keys, put).isEmpty());
            }
        });
    }

    /** The write under way has deleted the keys of a lease: the parents of ephemeral nodes among them change with it. */
    void deleted(List<byte[]> gone) {
        TreeEdit edit = new TreeEdit(this::get, keys.revision(), TreeRequest.getDefaultInstance());
        for (byte[] key : gone) {
            String path = TreePaths.pathOf(key);
            if (path != null) {
                edit.uncount(path);
            }
        }
        store(edit);
    }

    private void store(TreeEdit edit) {
        edit.changes().forEach((name, value) -> {
            byte[] key = name.getBytes(UTF_8);
            if (value.isEmpty()) {
                keys.delete(KeyRange.of(key));
            } else {
                byte[] bytes = value.get().toByteArray();
                keys.put(key, bytes, 0, bytes.length, value.get() instanceof Znode node ? ownerOf(node) : 0);
            }
        });
    }

    /** A value that somebody has put there by hand may name any owner; a key is attached only to a lease that is there. */
    private long ownerOf(Znode node) {
        return node.getOwner() != 0 && leases.find(node.getOwner()) != null ? node.getOwner() : 0;
    }

    private byte @Nullable [] get(String key) {
        return keys.get(key.getBytes(UTF_8), 0, true, found) ? found.value() : null;
    }
}
