/**
 * Adapts MicroRaft to the benchmark of embedded Raft libraries.
 *
 * <p>The code runs on the library's threads.
 */
@NullMarked
package io.fairlead.bench.peers.microraft;

import org.jspecify.annotations.NullMarked;
