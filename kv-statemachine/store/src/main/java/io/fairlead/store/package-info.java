/**
 * A replicated key-value store that runs inside an application. Start with {@code FairleadStore}.
 *
 * <p><b>Threads:</b> all types are thread-safe unless they say otherwise.
 */
@NullMarked
package io.fairlead.store;

import org.jspecify.annotations.NullMarked;
