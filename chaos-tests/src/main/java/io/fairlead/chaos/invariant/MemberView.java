package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import org.jspecify.annotations.Nullable;

/** The view of a simulated member that the invariants check. */
public interface MemberView {
    /** Returns the member's ID. */
    long id();

    /** Returns the number of the member's current process run. It starts at 1 and increases with each restart. */
    int processRun();

    /** Returns the member's consensus core, or null while the member is down. */
    @Nullable RaftServer server();

    /** Returns the state that is certain to survive if the member crashes now. */
    DurableImage durableState();
}
