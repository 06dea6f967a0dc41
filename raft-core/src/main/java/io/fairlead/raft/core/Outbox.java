package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import java.util.SortedSet;

/**
 * Receives all outputs of the consensus core. Its methods are called while an input is handled or during
 * {@link RaftServer#flush}, and must not call back into the core. Arguments are immutable, or belong to the receiver
 * afterward.
 */
public interface Outbox {
    /** Sends a message immediately. Delivery is not guaranteed. */
    void send(RaftMessage message);

    /**
     * Writes and syncs a batch, sends its {@link PersistBatch#messagesAfterSync()}, and then reports
     * {@link RaftServer#onPersisted}. Called at most once per flush.
     */
    void persist(PersistBatch batch);

    /**
     * Applies the entries {@code from} to {@code to}, inclusive, and then reports {@link RaftServer#onApplied}. The
     * entries are committed, and durable on this member.
     *
     * @param entries the entries, or an empty list if they must be read from the log store
     */
    void apply(long from, long to, List<Entry> entries);

    /**
     * Reads the entries {@code from} (inclusive) to {@code to} (exclusive) from disk for {@code peer}, and then reports
     * {@link RaftServer#onEntriesRead}.
     */
    void readEntries(long peer, long from, long to, int maxBytes);

    /**
     * Reports that a read from {@link RaftServer#requestReadIndex} may be served once this member has applied
     * {@code index}.
     */
    void onReadReady(long readId, long index);

    /** Reports that a read from {@link RaftServer#requestReadIndex} was rejected. */
    void onReadRejected(long readId, Refusal refusal);

    /** Reports that this member or the leader rejected a proposal. The proposal will never be applied. */
    void onProposalRejected(long source, long sequence, Refusal refusal);

    /**
     * Requests a snapshot that includes index {@code atLeast}, for a peer that needs entries which the log no longer
     * has. The result is reported to {@link RaftServer#onSnapshotAvailable}.
     */
    void requestSnapshot(long peer, long atLeast);

    /** Reports that a peer is offered a snapshot, and will need the entries after it. */
    default void onSnapshotOffered(long peer, SnapshotMeta snapshot) {}

    /** Reports that a peer could not fetch the snapshot that it was offered. */
    default void onSnapshotOfferFailed(long peer) {}

    /**
     * Fetches and stores a snapshot from member {@code from}, and then reports {@link RaftServer#onSnapshotReceived} or
     * {@link RaftServer#onSnapshotFailed}. Cancels any fetch of another snapshot.
     */
    void fetchSnapshot(long from, SnapshotMeta snapshot);

    /** Cancels a fetch that {@link #fetchSnapshot} started. No result needs to be reported. */
    default void cancelSnapshotFetch(long snapshotId) {}

    /**
     * Restores the state machine from a stored snapshot, and then reports {@link RaftServer#onSnapshotInstalled}.
     * Entries from earlier {@link #apply} calls are applied first or skipped; those from later calls must wait.
     */
    void installSnapshot(SnapshotMeta snapshot);

    /** Reports that this member has durably left repair mode. It now votes and counts toward quorums. */
    void onRepairFinished(String reason);

    /** Durably records that this member has lost acknowledged data, before any later batch is written. */
    default void recordDataLoss(String evidence) {}

    /** Durably records the confirmed history ID, before any later batch is written. */
    default void recordHistory(long historyId) {}

    /** Reports a peer with another history, whose messages are dropped. */
    default void onOtherHistory(String finding) {}

    /** Reports that bootstrapping the cluster is waiting for these voters to respond. */
    void onBootstrapWaiting(SortedSet<Long> missingVoters);

    /**
     * Reports that this member was removed from the group.
     *
     * @param leader the leader that reported the removal, or 0 if it is known only from the log
     */
    default void onRemovedFromGroup(long leader) {}

    /**
     * Reports that bootstrapping is blocked, because another member was started with different settings.
     *
     * @param member the ID of the other member
     * @param reason a description of the difference
     */
    default void onBootstrapMismatch(long member, String reason) {}

    /** Reports that this leader starts a leadership transfer that no caller has requested. */
    default void onAutomaticTransfer(long target, String reason) {}

    /** Reports that a log compaction has ended, so that the log may have disk space to give back. */
    default void onLogCompacted() {}

    /** Reports a change of the role, the term or the known leader. {@code leader} is 0 if none is known. */
    void onRoleChanged(String role, long term, long leader, String reason);

    /**
     * Reports that a configuration has become active, which happens when it is appended (§6), or has been committed.
     */
    void onConfigurationChanged(Configuration configuration, EntryId at, boolean committed);

    /** Reports the result of a membership change or leadership transfer. {@link Refusal#NONE} means success. */
    void onChangeFinished(long changeId, Refusal refusal, String reason);
}
