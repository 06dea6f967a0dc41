/** JMH benchmarks of individual stages of request processing. */
@NullMarked
package io.fairlead.bench.stage;

import org.jspecify.annotations.NullMarked;
