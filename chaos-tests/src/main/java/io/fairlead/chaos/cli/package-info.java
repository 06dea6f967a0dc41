/** The commands of the {@code chaos-tests/bin/chaos} tool. */
@NullMarked
package io.fairlead.chaos.cli;

import org.jspecify.annotations.NullMarked;
