/** What the store shares with the server but not with applications. It is not exported. <b>Threads:</b> any. */
@NullMarked
package io.fairlead.kv.internal;

import org.jspecify.annotations.NullMarked;
