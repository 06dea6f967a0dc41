/**
 * Reads and writes the protobuf messages of the hot path without intermediate objects. Internal.
 *
 * <p>Readers and writers are not thread-safe.
 */
@NullMarked
package io.fairlead.kv.wire;

import org.jspecify.annotations.NullMarked;
