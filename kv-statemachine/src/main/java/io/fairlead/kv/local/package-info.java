/**
 * Maps, watches, leases and locks for an application, on a member in its process or a connection to servers. Both
 * {@code fairlead-store} and the server's {@code LocalKv} are built on this package. It is internal.
 *
 * <p>The calls of {@code store.proto} add counters, entries with their own lease, and errors that say whether a write
 * is safe to repeat.
 *
 * <p><b>Threads:</b> any thread may call these classes. Their state belongs to {@link Backend#worker}, and
 * application code runs only on {@link Backend#callbacks}.
 */
@NullMarked
package io.fairlead.kv.local;

import org.jspecify.annotations.NullMarked;
