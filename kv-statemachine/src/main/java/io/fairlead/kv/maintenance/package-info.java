/**
 * The background tasks of a member and the repair of its store, for both {@code fairlead-store} and the server. This
 * package is internal.
 *
 * <p><b>Threads:</b> each task has its own worker. A repair runs on a thread that ends with it.
 */
@NullMarked
package io.fairlead.kv.maintenance;

import org.jspecify.annotations.NullMarked;
