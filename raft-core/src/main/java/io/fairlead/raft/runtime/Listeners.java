package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftListener;
import java.util.function.Consumer;

/** The listeners of a group. <b>Threads:</b> any; {@link RaftListener} specifies the thread of each event. */
@FunctionalInterface
interface Listeners {
    /** Delivers an event to all listeners, even if one of them throws. */
    void notifyListeners(Consumer<RaftListener> event);
}
