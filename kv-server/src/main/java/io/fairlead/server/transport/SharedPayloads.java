package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Charges the memory budget once for an array that is being sent to any number of clients, such as a cached response or
 * the events of a watch. If memory is short and none of them reads it, they are all disconnected.
 *
 * <p><b>Threads:</b> any.
 */
public final class SharedPayloads {
    private final MemoryBudget budget;
    private final IdentityHashMap<byte[], Payload> payloads = new IdentityHashMap<>();

    SharedPayloads(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Records that a client has yet to read an array. {@code disconnect} may be called on any thread. */
    public Hold hold(byte[] bytes, Runnable disconnect) {
        Hold hold;
        boolean isFirst;
        synchronized (this) {
            Payload payload = payloads.computeIfAbsent(bytes, Payload::new);
            isFirst = payload.holds.isEmpty();
            hold = new Hold(payload, disconnect);
            payload.holds.add(hold);
        }
        if (isFirst) {
            hold.payload.account.charge(bytes.length);
        }
        return hold;
    }

    private final class Payload {
        private final byte[] bytes;
        private final Set<Hold> holds = new LinkedHashSet<>();
        private final MemoryBudget.Account account = budget.open(MemoryBudget.Use.RESPONSES, this::evict);

        Payload(byte[] bytes) {
            this.bytes = bytes;
        }

        private void evict() {
            List<Hold> evicted;
            synchronized (SharedPayloads.this) {
                payloads.remove(bytes, this);
                evicted = List.copyOf(holds);
            }
            evicted.forEach(hold -> hold.disconnect.run());
        }
    }

    /** One client's use of an array. It must be closed. */
    public final class Hold implements AutoCloseable {
        private final Payload payload;
        private final Runnable disconnect;

        private Hold(Payload payload, Runnable disconnect) {
            this.payload = payload;
            this.disconnect = disconnect;
        }

        /** Records that the client has read some bytes. */
        public void markProgress(long bytes) {
            payload.account.markProgress(bytes);
        }

        @Override
        public void close() {
            synchronized (SharedPayloads.this) {
                if (payload.holds.remove(this) && payload.holds.isEmpty()) {
                    payloads.remove(payload.bytes, payload);
                    payload.account.close();
                }
            }
        }
    }
}
