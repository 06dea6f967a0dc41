/**
 * Request validation that does not need the store. Internal; use {@link io.fairlead.kv.KvRequests}.
 *
 * <p>The classes are stateless and thread-safe.
 */
@NullMarked
package io.fairlead.kv.request;

import org.jspecify.annotations.NullMarked;
