package io.fairlead.raft.message;

/**
 * Asks a member about its log: before a cluster is bootstrapped (decision record 0008), and before the first election
 * after a restart (decision record 0019).
 *
 * @param from the sender
 * @param to the receiver
 * @param call an ID that is unique among all probes of all members
 */
public record RollCall(long from, long to, long call) implements RaftMessage {}
