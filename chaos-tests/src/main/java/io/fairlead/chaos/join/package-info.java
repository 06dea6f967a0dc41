/** Simulates joins, leaves and file snapshots, with crashes at each of their steps. One thread owns each run. */
@NullMarked
package io.fairlead.chaos.join;

import org.jspecify.annotations.NullMarked;
