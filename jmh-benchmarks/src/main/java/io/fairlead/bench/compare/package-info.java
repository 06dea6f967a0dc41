/**
 * Runs Fairlead and other products in turn, with the same load and on the same disk.
 *
 * <p>Classes are confined to the command's thread, unless they say otherwise.
 */
@NullMarked
package io.fairlead.bench.compare;

import org.jspecify.annotations.NullMarked;
