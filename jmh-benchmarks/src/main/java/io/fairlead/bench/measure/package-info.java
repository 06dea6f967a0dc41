/**
 * Measures processes and disks externally: CPU time and memory from {@code /proc}, and the disk's sync rate.
 *
 * <p>The classes are not thread-safe.
 */
@NullMarked
package io.fairlead.bench.measure;

import org.jspecify.annotations.NullMarked;
