/**
 * Benchmarks of the linearizability checker.
 *
 * <p>All code runs on the benchmark's threads.
 */
@NullMarked
package io.fairlead.bench.check;

import org.jspecify.annotations.NullMarked;
