/**
 * What keeps a member alive whatever its clients send: declared limits, the memory budget, and the threads for costly
 * work. All objects may be used on any thread.
 */
@NullMarked
package io.fairlead.server.limits;

import org.jspecify.annotations.NullMarked;
