/** The fault injectors, which {@link io.fairlead.chaos.real.nemesis.Nemeses} lists. Each is confined to one thread. */
@NullMarked
package io.fairlead.chaos.real.nemesis;

import org.jspecify.annotations.NullMarked;
