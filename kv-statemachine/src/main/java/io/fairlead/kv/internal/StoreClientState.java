package io.fairlead.kv.internal;

/**
 * What a server tells the clients of {@code fairlead-store} about its store.
 *
 * @param numberedWrites how many numbered writes have been applied
 * @param awaitsCommand whether the following values need a command with a time first
 * @param tokenOffset the least number to add to a revision to make a fencing token
 * @param startMillis when the cluster was created or restored; 0 if that is not known
 */
public record StoreClientState(long numberedWrites, boolean awaitsCommand, long tokenOffset, long startMillis) {}
