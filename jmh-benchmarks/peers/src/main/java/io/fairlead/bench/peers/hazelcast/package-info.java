/**
 * Adapts Hazelcast's CP subsystem to the benchmark of embedded stores.
 *
 * <p>The code runs on the threads of JMH.
 */
@NullMarked
package io.fairlead.bench.peers.hazelcast;

import org.jspecify.annotations.NullMarked;
