/**
 * The Java client of Fairlead's service registry and config center. Start with {@link io.fairlead.client.FairleadClient}.
 *
 * <p><b>Threads:</b> all public types are thread-safe, except the builders. A client has one thread that owns its
 * subscription, one for heartbeats, one for listeners, one for the service list and one for the disk cache.
 * They start when they are needed.
 */
@NullMarked
package io.fairlead.client;

import org.jspecify.annotations.NullMarked;
