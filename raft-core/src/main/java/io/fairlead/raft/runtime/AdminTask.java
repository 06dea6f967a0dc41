package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.runtime.AdminMessage.Reply;

/** A caller's request that needs the leader and several steps. <b>Threads:</b> the loop. */
interface AdminTask {
    /** Takes the steps that are due, and returns whether the task has ended. Called periodically and after replies. */
    boolean advance(long now);

    /** Receives a reply from a member, which may belong to another task. */
    void onReply(long from, Reply reply, long now);

    /** Ends the task early, for example because the group has stopped. */
    void abort(RaftException failure);
}
