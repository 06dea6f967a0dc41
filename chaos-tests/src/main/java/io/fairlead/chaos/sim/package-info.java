/**
 * Simulated implementations of the clock, network, disk and worker interfaces of {@link io.fairlead.raft.spi}, driven
 * by one seed. Everything runs on the simulation thread.
 */
@NullMarked
package io.fairlead.chaos.sim;

import org.jspecify.annotations.NullMarked;
