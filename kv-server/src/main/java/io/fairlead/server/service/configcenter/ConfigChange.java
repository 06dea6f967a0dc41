package io.fairlead.server.service.configcenter;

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
        String document = ConfigKeys.documentKey(id).toStringUtf8();
        txn.addCompare(StoreOps.unchanged(document, storeState.modRevision()));
        if (isUnchanged) {
            return;
        }
        // Also detects a document that was created and deleted meanwhile.
        txn.addCompare(StoreOps.unchanged(versionKey(version.number()), 0));
        txn.addSuccess(StoreOps.put(versionKey(version.number()), DocumentCodec.encode(version), 0));
        txn.addSuccess(
                after == null ? StoreOps.delete(document) : StoreOps.put(document, DocumentCodec.encode(after), 0));
        storeState.obsoleteVersions().forEach(number -> txn.addSuccess(StoreOps.delete(versionKey(number))));
    }

    private String versionKey(long number) {
        return ConfigKeys.versionKey(id, number).toStringUtf8();
    }
}
