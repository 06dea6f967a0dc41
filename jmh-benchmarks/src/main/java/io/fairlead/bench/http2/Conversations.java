package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.netty.util.collection.IntObjectHashMap;
import java.util.IdentityHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Conversation bidirectional streams} of one connection. They are kept separate from {@link Streams},
 * whose ring buffer suits only short-lived streams.
 */
final class Conversations {
    private final IntObjectHashMap<Conversation> byStream = new IntObjectHashMap<>();
    private final IdentityHashMap<Call, Renewal> renewals = new IdentityHashMap<>();
    private @Nullable Watches watches;

    /** Returns whether the operation uses a bidirectional stream. */
    static boolean hold(Operation operation) {
        return switch (operation) {
            case RENEW, WATCH, WATCH_FROM -> true;
            default -> false;
        };
    }

    /** Returns the open stream for this operation and client, or null if there is none. */
    @Nullable Conversation of(Operation operation, Call call) {
        return operation == Operation.RENEW ? renewals.get(call) : watches;
    }

    /** Registers a new stream for this operation and client. */
    Conversation open(Operation operation, Call call, int stream) {
        Conversation opened;
        if (operation == Operation.RENEW) {
            Renewal renewal = new Renewal(stream);
            renewals.put(call, renewal);
            opened = renewal;
        } else {
            watches = new Watches(stream);
            opened = watches;
        }
        byStream.put(stream, opened);
        return opened;
    }

    @Nullable Conversation get(int stream) {
        return byStream.get(stream);
    }

    /** Removes a stream and fails its pending calls. */
    void end(Conversation conversation, String why) {
        byStream.remove(conversation.id);
        if (conversation == watches) {
            watches = null;
        } else {
            renewals.values().remove(conversation);
        }
        conversation.onEnd(why);
    }

    int size() {
        return byStream.size();
    }

    /** Passes each stream to the consumer, which may end it. */
    void forEach(Consumer<Conversation> consumer) {
        for (Conversation each : byStream.values().toArray(new Conversation[0])) {
            consumer.accept(each);
        }
    }
}
