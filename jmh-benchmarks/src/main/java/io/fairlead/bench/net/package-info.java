/**
 * Creates the Netty event loops of the load generator.
 *
 * <p>The classes are not thread-safe.
 */
@NullMarked
package io.fairlead.bench.net;

import org.jspecify.annotations.NullMarked;
