/**
 * A replicated key-value store inside an application, or on servers that it connects to. Start with {@code FairleadStore}.
 *
 * <p><b>Threads:</b> all types are thread-safe unless they say otherwise.
 */
@NullMarked
package io.fairlead.store;

import org.jspecify.annotations.NullMarked;
