package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.netty.util.collection.IntObjectHashMap;
import java.util.IdentityHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain BidiStream bidirectional streams} of one connection. They are kept separate from {@link UnaryStreamTable},
 * whose ring buffer suits only short-lived streams.
 */
final class BidiStreamTable {
    private final IntObjectHashMap<BidiStream> byStream = new IntObjectHashMap<>();
    private final IdentityHashMap<Call, KeepAliveStream> renewals = new IdentityHashMap<>();
    private @Nullable WatchStream watches;

    /** Returns whether the operation uses a bidirectional stream. */
    static boolean isStreamingOperation(Operation operation) {
        return switch (operation) {
            case RENEW, WATCH, WATCH_FROM -> true;
            default -> false;
        };
    }

    /** Returns the open stream for this operation and client, or null if there is none. */
    @Nullable BidiStream findStream(Operation operation, Call call) {
        return operation == Operation.RENEW ? renewals.get(call) : watches;
    }

    /** Registers a new stream for this operation and client. */
    BidiStream registerStream(Operation operation, Call call, int stream) {
        BidiStream opened;
        if (operation == Operation.RENEW) {
            KeepAliveStream renewal = new KeepAliveStream(stream);
            renewals.put(call, renewal);
            opened = renewal;
        } else {
            watches = new WatchStream(stream);
            opened = watches;
        }
        byStream.put(stream, opened);
        return opened;
    }

    @Nullable BidiStream get(int stream) {
        return byStream.get(stream);
    }

    /** Removes a stream and fails its pending calls. */
    void removeStreamAndFailCalls(BidiStream bidiStream, String reason) {
        byStream.remove(bidiStream.id);
        if (bidiStream == watches) {
            watches = null;
        } else {
            renewals.values().remove(bidiStream);
        }
        bidiStream.onEnd(reason);
    }

    int size() {
        return byStream.size();
    }

    /** Passes each stream to the consumer, which may end it. */
    void forEach(Consumer<BidiStream> consumer) {
        for (BidiStream each : byStream.values().toArray(new BidiStream[0])) {
            consumer.accept(each);
        }
    }
}
