/**
 * Measures the commit rate of a Raft library with three members in one JVM. The code in the measured JVM depends only
 * on the JDK, so that each library can have its own class path.
 *
 * <p>The runner's thread only monitors progress. Each proposal is submitted by the thread that completed the previous
 * one.
 */
@NullMarked
package io.fairlead.bench.embedded;

import org.jspecify.annotations.NullMarked;
