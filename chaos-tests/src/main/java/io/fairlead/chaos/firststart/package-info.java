/**
 * Checks how empty members of the server and of the store enter a cluster. The decisions are the real functions; disks,
 * processes and consensus are a model with three members.
 *
 * <p>Any member may crash after any write, and any query may reach any subset of the running peers. Only the operator's
 * faults are counted. The model assumes what the simulation of {@code raft-core} checks: a majority with data elects a
 * leader, a roll call succeeds only if all voters are empty, and two histories never merge.
 *
 * <p><b>Threads:</b> the caller's.
 */
@NullMarked
package io.fairlead.chaos.firststart;

import org.jspecify.annotations.NullMarked;
