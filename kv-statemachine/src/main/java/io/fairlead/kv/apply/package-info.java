/**
 * Executes commands, with one executor class for each family of commands. Internal.
 *
 * <p>Only the applier thread uses this package.
 */
@NullMarked
package io.fairlead.kv.apply;

import org.jspecify.annotations.NullMarked;
