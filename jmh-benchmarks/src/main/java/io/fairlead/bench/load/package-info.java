/**
 * The load generator, which chooses requests, schedules them and records their results.
 *
 * <p>A driver, its sessions and its recorder are confined to one event loop. {@link io.fairlead.bench.load.LoadRun}
 * coordinates the threads.
 */
@NullMarked
package io.fairlead.bench.load;

import org.jspecify.annotations.NullMarked;
