/**
 * Compares {@code fairlead-store} with other embedded stores.
 *
 * <p>The code runs on the threads of JMH.
 */
@NullMarked
package io.fairlead.bench.store;

import org.jspecify.annotations.NullMarked;
