package io.fairlead.kv.limit;

import io.fairlead.kv.KvResult;

/**
 * The parts of the store that documents may take. A member checks them before it proposes a write. The state machine
 * checks them again, because a member does not see the concurrent writes of the others.
 *
 * @param storeBytes the storage quota
 */
public record DocumentShares(long storeBytes) {
    /** Returns the share of a namespace that has no quota of bytes. It applies only below feature level 4. */
    public long ofNamespace() {
        return storeBytes / 2;
    }

    /** Returns the size of the store up to which documents are accepted. */
    public long ofAll() {
        return storeBytes - storeBytes / 10;
    }

    /** Returns the error for exceeding {@link #ofNamespace}. */
    public KvResult namespaceExceeded(String namespace) {
        return Limits.capacityExceeded(
                "namespace_store_share",
                "default quota of " + ofNamespace() + " bytes of documents in namespace " + namespace
                        + " (namespace_store_share), which is half of --quota-backend-bytes;"
                        + " delete some, or ask root for more with 'kvctl quota set'");
    }

    /** Returns the error for exceeding {@link #ofAll}. */
    public KvResult allExceeded() {
        return Limits.capacityExceeded(
                "store_bytes_for_documents",
                "the store accepts documents up to a size of " + ofAll()
                        + " bytes (store_bytes_for_documents), and the rest is reserved for registrations;"
                        + " delete data and compact the history, or raise --quota-backend-bytes");
    }
}
