/**
 * Runs the deterministic Raft core on threads, and carries out its effects: sending, persisting and applying. This
 * package is not exported.
 *
 * <p>A group's work is divided into stages. Each stage owns its state, runs on one worker (usually a thread), and
 * handles everything in its queue as one batch. "The loop" is the stage that owns the core. "The notifier" is the
 * worker that reports failures to callers. A bare § refers to the Raft paper.
 *
 * <h2>Reading order</h2>
 *
 * <ol>
 *   <li>{@code Stage} and {@code GroupWorkers}: the queues and the threads.
 *   <li>{@code Group}, {@code Inbox} and {@code GroupLoop}: how requests and messages reach the core.
 *   <li>{@code Effects}: where each output of the core goes.
 *   <li>{@code LogWriter} and {@code Applier}: syncing before sending, and applying in log order.
 *   <li>{@code ProposalTracker} and {@code ReadTracker}: retries and timeouts across leader changes.
 *   <li>{@code SnapshotCoordinator} and {@code LogCompactor}: snapshots and log compaction.
 *   <li>{@code Recovery} and {@code Host}: startup, and many groups in one process.
 * </ol>
 *
 * <h2>One election</h2>
 *
 * <ol>
 *   <li><b>Candidate, loop.</b> The timer of {@code GroupLoop} fires and ticks the core, which asks for pre-votes
 *       (dissertation §9.6). Pre-votes change no persistent state, so they need no disk write.
 *   <li><b>Candidate, loop.</b> The transport puts the responses into the {@code Inbox}. With a majority, the core
 *       increments its term and votes for itself. It passes both to {@code Effects.persist}, with the RequestVote
 *       messages attached.
 *   <li><b>Candidate, log writer.</b> {@code LogWriter} syncs the term and the vote, sends the attached messages, and
 *       reports to the loop.
 *   <li><b>Voter, loop and log writer.</b> The core grants the vote. The response is sent only after the vote is
 *       synced, so a restart cannot lead to a second vote in that term (§5.2).
 *   <li><b>Candidate, loop.</b> With a majority of votes, the core becomes leader and appends the first entry of its
 *       term. {@code PendingRequests} resubmits the requests that were waiting for a leader.
 *   <li><b>Leader, applier and loop.</b> When that entry is committed and applied, {@code GroupLoop} notifies the
 *       listeners that the leader is ready (§8).
 * </ol>
 *
 * <h2>One write</h2>
 *
 * <ol>
 *   <li><b>Caller's thread.</b> {@code Group.propose} copies the command into an entry, registers it in
 *       {@code PendingProposals}, and queues it in the {@code Inbox}.
 *   <li><b>Loop.</b> {@code ProposalBatcher} groups the proposal with others, and {@code ProposalTracker} submits it to
 *       the core. A follower forwards it. The leader appends it, sends AppendEntries, and passes the entry to its own
 *       log writer at the same time (dissertation §10.2.1).
 *   <li><b>Log writers.</b> Each member appends and syncs the entry. A follower then sends its acknowledgment, and the
 *       leader's log writer reports to its loop.
 *   <li><b>Leader, loop.</b> When a majority has synced the entry, the core commits it (§5.3) and calls
 *       {@code Effects.apply}. Followers do the same when they receive the new commit index.
 *   <li><b>Applier.</b> {@code Applier} applies the entry and publishes the applied index. On the member that proposed
 *       the command, it then completes the caller's future with the result.
 * </ol>
 */
@NullMarked
package io.fairlead.raft.runtime;

import org.jspecify.annotations.NullMarked;
