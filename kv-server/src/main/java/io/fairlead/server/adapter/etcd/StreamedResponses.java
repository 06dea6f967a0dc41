package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvParts;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends responses that may not fit in memory. A large response is read in parts, at the pace of the client.
 *
 * <p><b>Threads:</b> any.
 */
record StreamedResponses(Replica replica, EtcdResponder responder) {
    /** The part size. Smaller responses are sent in one piece. */
    static final int PART_BYTES = 128 << 10;

    /** The result of the first read: a complete result, or the first part and the source of the remaining parts. */
    private record FirstPart(KvResult result, @Nullable KvParts parts) {}

    /** Checks the caller's permissions, runs {@code read} on the store and sends its result. */
    void readAndSend(
            Caller caller,
            Need need,
            Freshness freshness,
            Length length,
            Function<KvStore, KvParts> read,
            Reply reply) {
        replica.read(caller, need, freshness, length, store -> readFirstPart(read.apply(store)))
                .whenComplete((first, failure) -> {
                    if (failure != null) {
                        reply.fail(EtcdErrors.of(failure));
                    } else if (first.parts == null) {
                        responder.sendResult(first.result, reply);
                    } else {
                        reply.send(new PartedMessage(caller, first.result, first.parts));
                    }
                });
    }

    private static FirstPart readFirstPart(KvParts parts) {
        if (parts.isError()) {
            return new FirstPart(KvResult.failed(parts.error()), null);
        }
        boolean isComplete = true;
        try {
            KvResult result = KvResult.of(parts.revision(), parts.next());
            isComplete = result.body().length == parts.bytes();
            return new FirstPart(result, isComplete ? null : parts);
        } finally {
            if (isComplete) {
                parts.close();
            }
        }
    }

    /** A response that is sent in parts. The first part includes the header. */
    private final class PartedMessage implements LongMessage {
        private final Caller caller;
        private final KvParts parts;
        private final int length;
        private byte @Nullable [] first;

        PartedMessage(Caller caller, KvResult firstPart, KvParts parts) {
            this.caller = caller;
            this.parts = parts;
            byte[] bytes = firstPart.toBytes(responder.header(firstPart.revision()));
            length = bytes.length - firstPart.body().length + parts.bytes();
            first = bytes;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public CompletionStage<byte[]> next() {
            byte[] firstPart = first;
            if (firstPart != null) {
                first = null;
                return CompletableFuture.completedFuture(firstPart);
            }
            return replica.read(caller, Need.NOTHING, Freshness.LOCAL, Length.LONG, store -> parts.next());
        }

        @Override
        public void close() {
            parts.close();
        }
    }
}
