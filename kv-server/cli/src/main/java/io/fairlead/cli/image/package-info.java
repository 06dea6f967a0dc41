/** Starts the commands of the container image. Runs on the main thread. */
@NullMarked
package io.fairlead.cli.image;

import org.jspecify.annotations.NullMarked;
