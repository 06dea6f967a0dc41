package io.fairlead.kv.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvResult.ExceededLimit;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeResponse;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.table.LimitTable.Exemption;
import io.fairlead.kv.tree.TreeEdit;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes the writes of ZooKeeper clients, each in its own revision.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class TreeExecutor {
    private static final int COMMAND_BYTE_BUDGET = 8 << 20;

    private final StoreWriter store;
    private final MvccWriter keys;
    private final LimitTable limits;
    private final LeaseTable leases;
    private final StoredVersion found = new StoredVersion();
    private final TreeEdit.StoreReader stored;

    public TreeExecutor(StoreWriter store) {
        this.store = store;
        keys = store.mvccWriter();
        limits = store.limits();
        leases = store.leases();
        stored = new TreeEdit.StoreReader() {
            @Override
            public byte @Nullable [] get(String key) {
                return TreeExecutor.this.get(key);
            }

            @Override
            public int featureLevel() {
                return store.featureLevel().current().number();
            }

            @Override
            public long restoredRevision() {
                return RestoredRevisions.versionFloor(keys.skippedRevisions().last(), featureLevel());
            }
        };
    }

    /**
     * Executes ZooKeeper writes until the size budget of one command is used up. If {@code isAwaited}, the result has
     * the body of a {@code TreeResponse}; writes that are missing from it were not attempted.
     *
     * @param user the user who sent the writes; empty for the server, or if authentication is disabled
     */
    public KvResult execute(TreeRequest request, String user, boolean isAwaited) {
        String writer = store.featureLevel().supports(Feature.RESOURCE_GRANTS) ? user : "";
        TreeResponse.Builder response = TreeResponse.newBuilder();
        int rejection = checkSession(request);
        long bytes = 0;
        List<ExceededLimit> exceededLimits = new ArrayList<>();
        for (int i = 0; i < request.getWritesCount() && bytes < COMMAND_BYTE_BUDGET; i++) {
            TreeWriteResult.Builder result = TreeWriteResult.newBuilder().setError(rejection);
            if (rejection == 0) {
                keys.advanceRevisionTo(request.getWrites(i).getAfterZxid());
                TreeEdit edit = new TreeEdit(stored, keys.revision() + 1, request, writer, isAwaited);
                applyWrite(request.getWrites(i), edit, result, exceededLimits);
                bytes += edit.bytesReadAndWritten();
            }
            if (isAwaited) {
                response.addWrites(result.setRevision(keys.revision()));
            }
        }
        return KvResult.of(keys.revision(), response.build().toByteArray()).withExceededLimits(exceededLimits);
    }

    private void applyWrite(
            TreeWrite write, TreeEdit edit, TreeWriteResult.Builder result, List<ExceededLimit> exceededLimits) {
        try {
            write.getOpsList().forEach(op -> result.addOps(edit.apply(op)));
        } catch (TreeException e) {
            result.setError(e.reason().code());
            return;
        }
        KvResult rejection = checkLimits(edit);
        if (rejection != null) {
            exceededLimits.addAll(rejection.exceededLimits());
            result.setError(Reason.QUOTA_EXCEEDED.code());
            return;
        }
        keys.beginWrite();
        writeEdit(edit);
        keys.endWrite();
    }

    /**
     * Returns the ZooKeeper error code if the session has expired or moved, otherwise 0. Writes from a client's old
     * connection must not be applied after those from its new one.
     */
    private int checkSession(TreeRequest request) {
        long session = request.getSession();
        if (session == 0) {
            return 0;
        }
        if (!keys.get(TreePaths.sessionKey(session).getBytes(UTF_8), 0, false, found) || found.lease() != session) {
            return Reason.SESSION_EXPIRED.code();
        }
        return found.modRevision() == request.getAttachment() ? 0 : Reason.SESSION_MOVED.code();
    }

    /** Returns the error for an edit that exceeds a limit, or null. */
    private @Nullable KvResult checkLimits(TreeEdit edit) {
        limits.beginWrite(edit.growsStore() ? Exemption.NONE : Exemption.ALL);
        for (var change : edit.changes().entrySet()) {
            if (change.getValue().orElse(null) instanceof Znode node) {
                Optional<KvError> error = limits.checkPutAndReserveUsage(
                        keys, ByteString.copyFromUtf8(change.getKey()), node.toByteString());
                if (error.isPresent()) {
                    return limits.rejectionResult(error.get());
                }
            }
        }
        return null;
    }

    /** Updates the parents of the ephemeral nodes that the current write has deleted with their lease. */
    void onLeaseKeysDeleted(List<byte[]> deletedKeys) {
        TreeEdit edit = new TreeEdit(stored, keys.revision(), TreeRequest.getDefaultInstance(), false);
        for (byte[] key : deletedKeys) {
            String path = TreePaths.pathOf(key);
            if (path != null) {
                edit.decrementParentChildCount(path);
            }
        }
        writeEdit(edit);
    }

    /** Returns whether any of the keys stores a ZooKeeper node. */
    static boolean containsZnodeKey(List<byte[]> keys) {
        return keys.stream().anyMatch(key -> TreePaths.pathOf(key) != null);
    }

    private void writeEdit(TreeEdit edit) {
        edit.changes().forEach((name, value) -> {
            byte[] key = name.getBytes(UTF_8);
            if (value.isEmpty()) {
                keys.delete(KeyRange.of(key));
            } else {
                keys.put(key, value.get().toByteString(), value.get() instanceof Znode node ? ownerLeaseOf(node) : 0);
            }
        });
    }

    /**
     * Returns the lease of an ephemeral node, or 0 if it does not exist. A node written directly through the etcd API
     * may name any owner.
     */
    private long ownerLeaseOf(Znode node) {
        return node.getOwner() != 0 && leases.find(node.getOwner()) != null ? node.getOwner() : 0;
    }

    private byte @Nullable [] get(String key) {
        return keys.get(key.getBytes(UTF_8), 0, true, found) ? found.value() : null;
    }
}
