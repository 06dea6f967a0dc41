/**
 * Measures with the JaCoCo agent which library code the simulations cover. Only {@code bin/chaos coverage} uses this
 * package. It is not thread-safe.
 */
@NullMarked
package io.fairlead.chaos.coverage;

import org.jspecify.annotations.NullMarked;
