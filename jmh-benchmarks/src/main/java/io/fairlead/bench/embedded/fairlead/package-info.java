/**
 * Adapts Fairlead to the benchmark of embedded Raft libraries.
 *
 * <p>The code runs on the nodes' threads.
 */
@NullMarked
package io.fairlead.bench.embedded.fairlead;

import org.jspecify.annotations.NullMarked;
