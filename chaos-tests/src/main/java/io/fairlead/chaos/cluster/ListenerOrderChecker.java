package io.fairlead.chaos.cluster;

import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Configuration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks that the events of one process run arrive in the order that {@link RaftListener} specifies. */
final class ListenerOrderChecker implements RaftListener {
    private final Consumer<AssertionError> onViolation;
    private @Nullable Role role;
    private long term;
    private long ledTerm;
    private long readyTerm;
    private long reportedIndex = -1;
    private long committedIndex = -1;
    private boolean stopped;

    ListenerOrderChecker(Consumer<AssertionError> onViolation) {
        this.onViolation = onViolation;
    }

    private void reportIfOutOfOrder(boolean holds, String event) {
        if (stopped || !holds) {
            onViolation.accept(new AssertionError("listener: " + event + " after role=" + role + " term=" + term
                    + " ready="
                    + readyTerm + " configuration=" + reportedIndex + " committed=" + committedIndex + " stopped="
                    + stopped));
        }
    }

    @Override
    public void onRoleChanged(Role newRole, long newTerm, long leader, String reason) {
        boolean leads = newRole == Role.LEADER;
        reportIfOutOfOrder(newTerm >= term, newRole + " in term " + newTerm);
        reportIfOutOfOrder(
                !leads || role == Role.LEADER || newTerm > ledTerm, "leader of term " + newTerm + " once more");
        role = newRole;
        term = newTerm;
        ledTerm = leads ? newTerm : ledTerm;
    }

    @Override
    public void onLeaderReady(long ofTerm) {
        reportIfOutOfOrder(role == Role.LEADER && ofTerm == term && ofTerm > readyTerm, "ready to lead term " + ofTerm);
        readyTerm = ofTerm;
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, long index, boolean committed) {
        reportIfOutOfOrder(role != null, "configuration " + index);
        reportIfOutOfOrder(index >= committedIndex, "configuration " + index + ", older than a committed one");
        reportedIndex = index;
        committedIndex = committed ? index : committedIndex;
    }

    @Override
    public void onStopped(@Nullable Throwable cause) {
        reportIfOutOfOrder(role != null, "stop event");
        stopped = true;
    }
}
