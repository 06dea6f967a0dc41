package io.fairlead.raft.core;

import java.util.TreeSet;

/** The role a server plays in its current term, with the state that only this role has (§5.1). */
abstract sealed class Role {
    private final String name;

    private Role(String name) {
        this.name = name;
    }

    @Override
    public final String toString() {
        return name;
    }

    /** Follows a leader or waits for one. Learners and members outside the configuration also have this role. */
    static final class Follower extends Role {
        Follower() {
            super("FOLLOWER");
        }
    }

    /**
     * A role that collects votes. Only the first response of each voter counts; otherwise duplicated messages could
     * make a minority look like a majority (§5.2).
     */
    abstract static sealed class Campaign extends Role {
        final TreeSet<Long> granted = new TreeSet<>();
        final TreeSet<Long> rejected = new TreeSet<>();

        private Campaign(String name) {
            super(name);
        }

        void recordVote(long voter, boolean grant) {
            if (!granted.contains(voter) && !rejected.contains(voter)) {
                (grant ? granted : rejected).add(voter);
            }
        }
    }

    /** Runs a pre-vote to find out whether an election could be won (dissertation §9.6). */
    static final class PreCandidate extends Campaign {
        PreCandidate() {
            super("PRE_CANDIDATE");
        }
    }

    /** Requests votes in an election (§5.2). */
    static final class Candidate extends Campaign {
        /** Whether this election is part of a leadership transfer. */
        final boolean transfer;

        Candidate(boolean transfer) {
            super("CANDIDATE");
            this.transfer = transfer;
        }
    }

    /** The leader role, whose state is in {@link Leadership}. */
    static final class Leader extends Role {
        final Leadership leadership;

        Leader(Leadership leadership) {
            super("LEADER");
            this.leadership = leadership;
        }
    }
}
