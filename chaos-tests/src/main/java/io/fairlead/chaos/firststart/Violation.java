package io.fairlead.chaos.firststart;

/** Thrown by a model if a step breaks a rule. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The rules. {@code first-start.bugs} refers to them by name. */
    enum Rule {
        /** No cluster is created while a member has the data of another, except where nothing can prevent it. */
        SECOND_CLUSTER,
        /** No member takes the ID of another. */
        SHARED_ID,
        /** IDs under which a member has voted or received data are not replaced. */
        DISCARDED_ID,
        /** A cluster starts with the backup or the root password that any of its members was given. */
        WRONG_CONTENTS,
        /** No empty cluster is created by a member that has backups of an earlier one. */
        EMPTY_BESIDE_BACKUPS,
        /** Once the faults end, all members get the data, if a majority has it or no cluster has existed. */
        NO_PROGRESS
    }

    Violation(Rule rule, String what) {
        super(rule + " " + what);
    }

    static void check(boolean holds, Rule rule, int member, String what) {
        if (!holds) {
            throw new Violation(rule, "m" + member + " " + what);
        }
    }
}
