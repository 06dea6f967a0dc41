/**
 * Starts members on this machine, for the quick start, the tests and the benchmarks. Internal.
 *
 * <p>Runs on the caller's thread.
 */
@NullMarked
package io.fairlead.server.embedded.process;

import org.jspecify.annotations.NullMarked;
