package io.fairlead.raft.message;

import java.util.List;

/**
 * The reply to {@link RollCall}.
 *
 * @param from the sender
 * @param to the receiver
 * @param call the ID of the probe
 * @param runId the unique ID of the sender's current run
 * @param term the sender's term
 * @param empty whether the sender's log is empty and is not known to have lost data
 * @param configuration the sender's current configuration; it has no members if the sender does not report it
 * @param commitIndex the last index that the sender knows to be committed
 * @param lastIndex the sender's last index, or {@code commitIndex} if it may not campaign
 * @param terms the newest terms of the sender's log; empty if the sender does not report its log
 */
public record RollCallReply(
        long from,
        long to,
        long call,
        long runId,
        long term,
        boolean empty,
        Configuration configuration,
        long commitIndex,
        long lastIndex,
        List<TermStart> terms)
        implements RaftMessage {
    /**
     * Creates a reply that does not report the log.
     *
     * @param from the sender
     * @param to the receiver
     * @param call the ID of the probe
     * @param runId the unique ID of the sender's current run
     * @param term the sender's term
     * @param empty whether the sender's log is empty and is not known to have lost data
     * @param configuration the sender's current configuration
     */
    public RollCallReply(
            long from, long to, long call, long runId, long term, boolean empty, Configuration configuration) {
        this(from, to, call, runId, term, empty, configuration, 0, 0, List.of());
    }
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
