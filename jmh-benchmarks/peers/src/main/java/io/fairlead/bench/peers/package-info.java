/**
 * Helpers that the adapters for other Raft libraries share.
 *
 * <p>The helpers keep no state.
 */
@NullMarked
package io.fairlead.bench.peers;

import org.jspecify.annotations.NullMarked;
