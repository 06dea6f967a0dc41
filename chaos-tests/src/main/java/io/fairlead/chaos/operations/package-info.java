/**
 * Simulates operators' faults: disks that are emptied, rolled back or planted again, databases that are kept, and
 * addresses that are exchanged. Three real nodes always restart with their original options. The checks use what
 * clients, state machines and the network can see, because Raft's invariants assume that disks keep their data.
 *
 * <p><b>Threads:</b> one for each simulation.
 */
@NullMarked
package io.fairlead.chaos.operations;

import org.jspecify.annotations.NullMarked;
