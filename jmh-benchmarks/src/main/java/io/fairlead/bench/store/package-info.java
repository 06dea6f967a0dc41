/**
 * Compares {@code fairlead-store} with other embedded stores, and its connected locks with Curator's.
 *
 * <p>The code runs on the threads of JMH.
 */
@NullMarked
package io.fairlead.bench.store;

import org.jspecify.annotations.NullMarked;
