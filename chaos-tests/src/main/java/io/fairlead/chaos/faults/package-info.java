/** Fault injection: the kinds of fault, fault plans generated from a seed, and the nemesis that executes them. */
@NullMarked
package io.fairlead.chaos.faults;

import org.jspecify.annotations.NullMarked;
