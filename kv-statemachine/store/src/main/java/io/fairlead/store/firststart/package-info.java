/**
 * Decides how a process with an empty directory enters a store. It is not part of the API. There is no I/O, clock or
 * randomness here, so that {@code chaos-tests} can check every sequence of decisions. The signatures have no types of
 * other modules, because those are relocated in the jar.
 *
 * <p><b>Threads:</b> any; all types are immutable.
 */
@NullMarked
package io.fairlead.store.firststart;

import org.jspecify.annotations.NullMarked;
