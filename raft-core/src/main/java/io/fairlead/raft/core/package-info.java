/**
 * The Raft consensus algorithm, as a deterministic state machine with no threads, clock or I/O.
 *
 * <p>The caller passes inputs to {@link RaftServer}: messages, proposals, the time, and completed disk writes. It then
 * calls {@link RaftServer#flush}. The inputs and the flush together are one <em>step</em>. All outputs go to the
 * {@link Outbox}. All objects belong to the thread that owns the group.
 *
 * <p>References such as "§5.2" and "figure 2" are to the Raft paper: Ongaro and Ousterhout, <i>In Search of an
 * Understandable Consensus Algorithm (Extended Version)</i>. "Dissertation" is Ongaro, <i>Consensus: Bridging Theory
 * and Practice</i>. "ADR" is a decision record in {@code docs/decisions}.
 *
 * <h2>Reading order</h2>
 *
 * <ol>
 *   <li>State: {@link RaftServer}, {@link Outbox}, {@link PersistentState} and {@link RoleTransitions}.
 *       {@link MessageDispatcher} checks the terms of responses (§5.1).
 *   <li>Leader election (§5.2): {@link Elections}, {@link ElectionTimer}, {@link ElectionEligibility} and
 *       {@link Quorum}.
 *   <li>Log replication (§5.3, §5.4): {@link Leadership}, {@link LogReplicator} and {@link Progress} on the leader,
 *       {@link AppendEntriesHandler} on a follower, and {@link ReplicatedLog} and {@link LogEditor} on both. This
 *       completes basic Raft. So far, assume that every {@code RepairState} is {@code INTACT}, which means that the member
 *       has lost no data.
 *   <li>Membership changes (§6): {@link ConfigurationSteps} and {@link MembershipChange}.
 *   <li>Snapshots (§7): {@link SnapshotOffers} and {@link InstallSnapshotHandler}.
 *   <li>Linearizable reads (§8): {@link ReadRounds}, {@link LeaderReads} and {@link LeaderLease}.
 *   <li>Extensions: {@link LeadershipTransfer}; {@link RepairMode} for members that have lost data;
 *       {@link LeaderQuiescence}, which stops the heartbeats of idle groups.
 *   <li>Details: {@link QuorumLatency} for a leader's quorum check, {@link Inflights} for pipelining (dissertation
 *       §10.2.1), {@link CatchUpTracker} for new members (§4.2.1), and {@link SuccessorSelector} for transfers (§3.10).
 *       {@link BackToBackWrites}, {@link DeferredAppends} and {@link CommitNotifier} send one client's consecutive
 *       writes to a quorum first.
 * </ol>
 *
 * <p>{@code PaperFiguresTest} runs figures 7 and 8 of the paper, and is a good place to start a debugger.
 *
 * <h2>One election</h2>
 *
 * <ol>
 *   <li>A follower's election timer expires in {@link RaftServer#onTick}. {@link Elections#startPreVote} asks the
 *       voters whether it could win. No term changes yet.
 *   <li>When a majority agrees, {@link Elections#startElection} increments the term and votes for this member. The vote
 *       requests are sent once the term and the vote are on disk.
 *   <li>In {@link Elections#onRequestVote}, each voter checks that it has not voted for another candidate in this term
 *       and that the candidate's log is up to date. It syncs its vote, and then responds.
 *   <li>{@link Elections#onRequestVoteReply} counts the votes. With a majority, {@link RoleTransitions#becomeLeader}
 *       creates a {@link Leadership}, which appends a no-op entry, or the initial configuration in a new group.
 *       Committing that entry also commits all entries that the leader has from earlier terms.
 * </ol>
 *
 * <h2>One write</h2>
 *
 * <ol>
 *   <li>{@link RaftServer#propose} receives a command. A follower forwards it to the leader, where
 *       {@link Leadership#propose} appends it to the log in memory.
 *   <li>At the end of the step, {@link LogReplicator#replicateTo} sends the entry to the followers, and
 *       {@link PersistentState#persist} starts the leader's own disk write in parallel.
 *   <li>On each follower, {@link AppendEntriesHandler#onAppendEntries} checks that the preceding entry matches, and
 *       appends the new one. The follower acknowledges it after the sync.
 *   <li>Acknowledgments and the leader's own sync both lead to {@link Leadership#advanceCommit}, which commits the
 *       entry once a majority has it on disk. Followers learn the commit index from the leader's next message.
 *   <li>On every member, {@link ReplicatedLog#applyCommitted} passes the committed entry to {@link Outbox#apply}. The
 *       runtime applies it and returns the result to the client.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <p>Votes, appends, truncation, commits and snapshot installation check their preconditions with {@link Invariant},
 * also in production. A violation means a bug or undetected data loss, and stops the member. Delayed, duplicated and
 * reordered messages are normal, and must never violate an invariant.
 */
@NullMarked
package io.fairlead.raft.core;

import org.jspecify.annotations.NullMarked;
