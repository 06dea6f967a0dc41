/** Crash and corruption tests of the Raft log, on simulated and real disks. */
@NullMarked
package io.fairlead.chaos.log;

import org.jspecify.annotations.NullMarked;
