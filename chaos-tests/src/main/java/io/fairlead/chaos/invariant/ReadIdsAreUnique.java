package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexRequest;
import java.util.HashSet;
import java.util.Set;

/**
 * A member never requests two read indexes with the same ID, even across restarts. A reply has only this ID, so a
 * delayed one would otherwise answer a later read.
 */
public final class ReadIdsAreUnique extends Invariant implements Invariant.MessageObserver {
    private final MemberMap<Set<Long>> used = new MemberMap<>(HashSet::new);

    /** Creates the invariant for one group. */
    public ReadIdsAreUnique() {
        super("I19", "read IDs are unique");
    }

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        if (message instanceof ReadIndexRequest request
                && !used.getOrCreate(from.id()).add(request.requestId())) {
            throw violation("member " + from.id() + " uses the ID " + request.requestId() + " again");
        }
    }
}
