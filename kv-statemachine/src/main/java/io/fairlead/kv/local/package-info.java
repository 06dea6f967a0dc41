/**
 * Maps, watches, leases and locks for an application that has a member of the store in its own process. Both
 * {@code fairlead-store} and the server's {@code LocalKv} are built on this package. It is internal.
 *
 * <p><b>Threads:</b> any thread may call these classes. Their state belongs to {@link LocalMember#worker}, and
 * application code runs only on {@link LocalMember#callbacks}.
 */
@NullMarked
package io.fairlead.kv.local;

import org.jspecify.annotations.NullMarked;
