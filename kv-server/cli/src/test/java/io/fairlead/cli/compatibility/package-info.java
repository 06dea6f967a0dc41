/**
 * Compares the behavior of this build with that of the last release. A {@code Recorder} runs the same scripts in one JVM
 * for each build, on its main thread. The README next to the scripts describes their format.
 */
@NullMarked
package io.fairlead.cli.compatibility;

import org.jspecify.annotations.NullMarked;
