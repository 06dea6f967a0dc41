/**
 * The microbenchmarks, the load generator and the {@code bench} command.
 *
 * <p>Microbenchmarks run on JMH's threads.
 */
@NullMarked
package io.fairlead.bench;

import org.jspecify.annotations.NullMarked;
