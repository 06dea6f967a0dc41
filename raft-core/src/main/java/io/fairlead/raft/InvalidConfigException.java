package io.fairlead.raft;

import java.util.List;

/** A configuration is invalid. The message lists every problem and how to fix it. */
public final class InvalidConfigException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** The problems, each with its remedy; unmodifiable. */
    @SuppressWarnings("serial") // The lists of List.copyOf are serializable.
    private final List<String> problems;

    /**
     * Creates the exception from all problems that were found.
     *
     * @param problems one sentence for each problem, including its remedy; the list is copied
     */
    public InvalidConfigException(List<String> problems) {
        super(String.join("; ", problems), Effect.NONE);
        this.problems = List.copyOf(problems);
    }

    /** {@return an unmodifiable list of the problems, each with its remedy} */
    public List<String> problems() {
        return problems;
    }
}
