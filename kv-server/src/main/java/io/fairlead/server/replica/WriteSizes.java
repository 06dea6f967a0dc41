package io.fairlead.server.replica;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.TreeRequest;

/** The maximum size of each kind of write. <b>Threads:</b> any. */
final class WriteSizes {
    private final DocumentSizes documents;
    private volatile int maxTreeBytes;

    WriteSizes(int maxRequestBytes) {
        documents = new DocumentSizes(maxRequestBytes);
    }

    DocumentSizes documents() {
        return documents;
    }

    void allowTreeRequests(int bytes) {
        maxTreeBytes = bytes;
    }

    boolean isTooLarge(MessageLite write) {
        return write.getSerializedSize() > documents.maxRequestBytes() && write.getSerializedSize() > limitOf(write);
    }

    int limitOf(MessageLite write) {
        return Math.max(documents.limitOf(write), write instanceof TreeRequest ? maxTreeBytes : 0);
    }
}
