/**
 * Fault injection into clusters with real processes, sockets and disks. An {@link io.fairlead.chaos.real.Experiment}
 * runs a {@link io.fairlead.chaos.real.Workload} while {@link io.fairlead.chaos.real.Nemesis nemeses} inject faults,
 * and then checks the history that the clients recorded. A session is confined to its client's thread, and a nemesis to
 * the experiment's thread. The objects that they share are thread-safe.
 */
@NullMarked
package io.fairlead.chaos.real;

import org.jspecify.annotations.NullMarked;
