/** The default workload of the simulator: a small replicated map, its clients, and the checks of their results. */
@NullMarked
package io.fairlead.chaos.workload;

import org.jspecify.annotations.NullMarked;
