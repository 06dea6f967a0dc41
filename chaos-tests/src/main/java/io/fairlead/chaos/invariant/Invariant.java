package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Command;

/**
 * A property that must always hold. A subclass implements the observer interfaces for the events that it needs, and
 * throws {@link SafetyViolation} if the property is violated.
 */
public abstract class Invariant {
    private final String id;
    private final String name;

    /** Observes the starts and restarts of members. */
    public interface StartObserver {
        /** Called when a member has started and recovered its state. */
        void onStarted(MemberView member);
    }

    /** Observes a member's state after its steps. */
    public interface StepObserver {
        /** Called after a running member has taken a step. */
        void afterStep(MemberView member);
    }

    /** Observes the messages that members send. */
    public interface MessageObserver {
        /** Called when a member passes a message to the network. */
        void onSend(MemberView from, RaftMessage message);
    }

    /** Observes the commands that state machines apply. */
    public interface CommandObserver {
        /** Called before a member's state machine applies a command. */
        void onApplied(MemberView member, Command command);
    }

    /** Observes new snapshots. */
    public interface SnapshotObserver {
        /** Called when a member has taken or received a snapshot. */
        void onSnapshot(MemberView member, SnapshotMeta snapshot);
    }

    /** Creates an invariant with the ID and name that failure reports show. */
    protected Invariant(String id, String name) {
        this.id = id;
        this.name = name;
    }

    /** Creates the error that reports a violation of this invariant. */
    protected final SafetyViolation violation(String description) {
        return new SafetyViolation(id, name, description);
    }
}
