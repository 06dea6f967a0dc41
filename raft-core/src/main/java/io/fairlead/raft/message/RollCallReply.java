package io.fairlead.raft.message;

/**
 * The reply to the bootstrap probe, {@link RollCall}.
 *
 * @param from the sender
 * @param to the receiver
 * @param call the ID of the probe
 * @param runId the unique ID of the sender's current run
 * @param term the sender's term
 * @param empty whether the sender's log is empty and is not known to have lost data
 * @param configuration the sender's current configuration; it has no members if the sender does not report it
 */
public record RollCallReply(
        long from, long to, long call, long runId, long term, boolean empty, Configuration configuration)
        implements RaftMessage {
    /**
     * Creates a reply that does not report the configuration.
     *
     * @param from the sender
     * @param to the receiver
     * @param call the ID of the probe
     * @param runId the unique ID of the sender's current run
     * @param term the sender's term
     * @param empty whether the sender's log is empty and is not known to have lost data
     */
    public RollCallReply(long from, long to, long call, long runId, long term, boolean empty) {
        this(from, to, call, runId, term, empty, Configuration.empty());
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #runId()}.
     */
    @Deprecated
    public long life() {
        return runId;
    }
}
