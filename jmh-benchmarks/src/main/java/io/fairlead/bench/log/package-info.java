/** Benchmarks of the write-ahead log's overhead compared with raw disk writes. */
@NullMarked
package io.fairlead.bench.log;

import org.jspecify.annotations.NullMarked;
