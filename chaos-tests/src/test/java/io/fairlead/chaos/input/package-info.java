/**
 * Fuzz tests for every decoder of external input. {@link io.fairlead.chaos.input.Decoders} lists them. Package-private
 * decoders are exposed by an {@code ...Input} class in their own package.
 *
 * <p>These classes are used only by the test thread.
 */
@NullMarked
package io.fairlead.chaos.input;

import org.jspecify.annotations.NullMarked;
