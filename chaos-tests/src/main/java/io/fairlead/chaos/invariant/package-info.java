/**
 * The safety properties of figure 3 of the Raft paper, and further invariants. They are checked after every simulated
 * event, with access to global time and to each member's volatile and durable state.
 */
@NullMarked
package io.fairlead.chaos.invariant;

import org.jspecify.annotations.NullMarked;
