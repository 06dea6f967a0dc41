package io.fairlead.server.service.configcenter;

import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;

/**
 * Decodes documents and caches them, because thousands of clients read the same one after a change.
 *
 * <p><b>Threads:</b> any.
 */
final class DocumentCache {
    private final BudgetedCache<DocumentId, DocumentSnapshot> snapshots;

    DocumentCache(MemoryBudget memory) {
        this.snapshots = new BudgetedCache<>(memory);
    }

    /** Returns the document in an existing store entry, as a snapshot at {@code revision}. */
    DocumentSnapshot decode(DocumentId id, KeyValue entry, long revision) {
        DocumentSnapshot cached = snapshots.get(id);
        if (cached == null || cached.revision() != entry.getModRevision()) {
            Document document = DocumentCodec.readDocument(entry);
            cached = new DocumentSnapshot(id, document, entry.getModRevision(), document == null);
            snapshots.put(id, cached, cached.heapBytes());
        }
        return new DocumentSnapshot(id, cached.document(), revision, cached.isMalformed());
    }
}
