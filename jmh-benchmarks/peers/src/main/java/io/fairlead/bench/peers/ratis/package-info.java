/**
 * Adapts Apache Ratis to the benchmark of embedded Raft libraries.
 *
 * <p>The code runs on the library's threads.
 */
@NullMarked
package io.fairlead.bench.peers.ratis;

import org.jspecify.annotations.NullMarked;
