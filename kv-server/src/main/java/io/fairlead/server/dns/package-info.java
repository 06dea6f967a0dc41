/** A door for everything that can only resolve a name. Its own event loop owns all of it. */
@NullMarked
package io.fairlead.server.dns;

import org.jspecify.annotations.NullMarked;
