/**
 * Decides how a member enters its cluster, from its options, its disk and the replies of its peers. There is no I/O,
 * clock or randomness here, so that {@code chaos-tests} can check every sequence of decisions.
 *
 * <p><b>Threads:</b> any; all types are immutable.
 */
@NullMarked
package io.fairlead.server.bootstrap.entry;

import org.jspecify.annotations.NullMarked;
