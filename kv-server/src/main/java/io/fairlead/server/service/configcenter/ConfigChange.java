package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.StoreOps;
import org.jspecify.annotations.Nullable;

/**
 * A prepared change to a document, to be committed alone or with others in one transaction. If the document has changed
 * since it was {@linkplain ConfigCenter#prepare prepared}, the transaction has no effect.
 */
public final class ConfigChange {
    /** How many versions the history keeps. */
    static final int KEPT_VERSIONS = ConfigLimits.VERSIONS.maxInt();

    private final DocumentId id;
    private final EditContext.StoreState storeState;
    private final boolean isUnchanged;
    private final long replacedVersion;
    private final DocumentVersion version;
    private final @Nullable Document after;

    /** {@code version} is the new entry of the history; {@code after} is what is published then, null for nothing. */
    ConfigChange(EditContext context, DocumentVersion version, @Nullable Document after) {
        // The context is not kept, because a release would then hold the old content of all its documents.
        this.id = context.id();
        this.storeState = context.storeState();
        this.isUnchanged = after != null && after.equals(context.document());
        Document before = context.document();
        this.replacedVersion = before == null ? 0 : before.current().number();
        this.version = version;
        this.after = after;
    }

    /** The document to change. */
    public DocumentId id() {
        return id;
    }

    /** The new version, or the present one if the document {@linkplain #isUnchanged is unchanged}. */
    public DocumentVersion version() {
        return version;
    }

    /** Whether the document already has the requested state, so that nothing is written. */
    public boolean isUnchanged() {
        return isUnchanged;
    }

    /** The published version before the change; 0 if there is none. */
    long replacedVersion() {
        return replacedVersion;
    }

    /** An estimate of the heap that this change uses. */
    public long heapBytes() {
        return after == null ? version.heapBytes() : after.heapBytes();
    }

    /** The result of a commit at {@code revision}. An unchanged document keeps its own revision. */
    public ChangeResult resultAt(long revision) {
        return new ChangeResult(
                id(),
                version,
                isUnchanged() ? storeState.modRevision() : revision,
                after == null ? null : after.gray());
    }

    /** Adds the compares and, unless the document is unchanged, the writes. */
    public void addTo(TxnRequest.Builder txn) {
        txn.addCompare(StoreOps.unchanged(ConfigKeys.documentKey(id()).toStringUtf8(), storeState.modRevision()));
        if (!isUnchanged()) {
            // Also detects a document that was created and deleted meanwhile.
            txn.addCompare(StoreOps.unchanged(
                    ConfigKeys.versionKey(id(), version.number()).toStringUtf8(), 0));
            addWritesTo(txn);
        }
    }

    private void addWritesTo(TxnRequest.Builder txn) {
        ByteString document = ConfigKeys.documentKey(id());
        txn.addSuccess(put(ConfigKeys.versionKey(id(), version.number()), DocumentCodec.encode(version)));
        txn.addSuccess(after == null ? delete(document) : put(document, DocumentCodec.encode(after)));
        storeState.obsoleteVersions().forEach(number -> txn.addSuccess(delete(ConfigKeys.versionKey(id(), number))));
    }

    private static RequestOp put(ByteString key, ByteString value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))
                .build();
    }

    private static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }
}
