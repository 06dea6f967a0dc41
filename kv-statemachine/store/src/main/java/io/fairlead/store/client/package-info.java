/**
 * The connections of a store to its servers: gRPC, the choice of a server, and watch streams. It is internal.
 *
 * <p><b>Threads:</b> all state belongs to one event loop.
 */
@NullMarked
package io.fairlead.store.client;

import org.jspecify.annotations.NullMarked;
