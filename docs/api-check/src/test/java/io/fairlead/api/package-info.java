/** Checks of the exported API of all modules. <b>Threads:</b> those of the tests. */
@NullMarked
package io.fairlead.api;

import org.jspecify.annotations.NullMarked;
