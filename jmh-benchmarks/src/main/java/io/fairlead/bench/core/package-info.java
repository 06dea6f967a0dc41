/**
 * Benchmarks of the consensus core alone, without threads, disk or network.
 *
 * <p>All code runs on the benchmark's threads.
 */
@NullMarked
package io.fairlead.bench.core;

import org.jspecify.annotations.NullMarked;
