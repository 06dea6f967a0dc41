package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.message.RaftMessage;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A possible transition from a {@link ClusterState}.
 *
 * @param member the affected member
 * @param argument the index of the in-flight message or, for a crash, the number of pending writes that survive
 * @param message the message that is delivered or dropped
 */
record Action(
        Kind kind, long member, int argument, @Nullable RaftMessage message) {
    enum Kind {
        DELIVER,
        DUPLICATE,
        DROP,
        TIMEOUT,
        HEARTBEAT,
        PROPOSE,
        REMOVE,
        ADD,
        PERSIST,
        CRASH,
        RESTART
    }

    @Override
    public String toString() {
        String description = kind.name().toLowerCase(Locale.ROOT) + " " + member;
        return message != null
                ? description + ": " + message
                : argument > 0 ? description + ", one write survives" : description;
    }
}
