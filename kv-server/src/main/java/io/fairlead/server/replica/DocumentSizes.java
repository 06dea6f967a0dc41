package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;

/**
 * The size limits of configuration documents. They follow {@code --max-request-bytes}, but are higher: its default is
 * etcd's, and users of Nacos and Spring have larger documents.
 *
 * @param maxRequestBytes the value of {@code --max-request-bytes}
 */
public record DocumentSizes(int maxRequestBytes) {
    private static final ByteString CONFIG_PREFIX = ByteString.copyFromUtf8(SystemKeys.CONFIG);
    private static final int MAX_WRITE_BYTES = 16 << 20;
    private static final int OTHER_FIELDS_BYTES = 512 << 10;

    /** {@return the maximum size of a document, in UTF-8} */
    public int contentBytes() {
        return (int) Math.min(MAX_WRITE_BYTES / 2, maxRequestBytes * 5L / 3);
    }

    /** {@return the maximum size of a request with documents; a form needs up to three bytes for each of theirs} */
    public int requestBytes() {
        return 3 * contentBytes() + OTHER_FIELDS_BYTES;
    }

    /**
     * {@return the maximum size of a write of documents} It holds the current version, the canary release and an entry
     * of the history, and JSON's escapes can double each of them.
     */
    public int writeBytes() {
        return Math.min(MAX_WRITE_BYTES, 6 * contentBytes() + OTHER_FIELDS_BYTES);
    }

    /** {@return the maximum size of a transaction of {@code fairlead-store}, which has a value twice if it compares it} */
    public int storeUpdateBytes() {
        return (int) Math.min(MAX_WRITE_BYTES, 2L * maxRequestBytes + OTHER_FIELDS_BYTES);
    }

    /** The limit of a write. No etcd client can send an atomic write, so that API keeps its own limit for all keys. */
    int limitOf(MessageLite write) {
        if (!(write instanceof AtomicWriteRequest atomic)) {
            return maxRequestBytes;
        }
        if (atomic.getReleasesEntryLeases()) {
            return storeUpdateBytes();
        }
        return putsDocument(atomic.getTxn()) ? writeBytes() : maxRequestBytes;
    }

    static boolean putsDocument(TxnRequest txn) {
        for (RequestOp operation : txn.getSuccessList()) {
            if (operation.hasRequestTxn()
                    ? putsDocument(operation.getRequestTxn())
                    : operation.getRequestPut().getKey().startsWith(CONFIG_PREFIX)) {
                return true;
            }
        }
        return false;
    }
}
