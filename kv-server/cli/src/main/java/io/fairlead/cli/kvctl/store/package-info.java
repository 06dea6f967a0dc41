/**
 * Reads and imports the data that clients of {@code fairlead-store} keep below a key prefix.
 *
 * <p>The code runs on the command's thread.
 */
@NullMarked
package io.fairlead.cli.kvctl.store;

import org.jspecify.annotations.NullMarked;
