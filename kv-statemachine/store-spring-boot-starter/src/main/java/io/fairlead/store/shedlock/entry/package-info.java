/** The stored form of the locks of jobs. It is internal, and needs no ShedLock. <b>Threads:</b> any. */
@NullMarked
package io.fairlead.store.shedlock.entry;

import org.jspecify.annotations.NullMarked;
