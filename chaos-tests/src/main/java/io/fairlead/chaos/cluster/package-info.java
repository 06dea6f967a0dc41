/**
 * Clusters of real members ({@link io.fairlead.raft.RaftNode} with its runtime, log and consensus core) in a simulated
 * environment. Everything runs on the simulation thread.
 */
@NullMarked
package io.fairlead.chaos.cluster;

import org.jspecify.annotations.NullMarked;
