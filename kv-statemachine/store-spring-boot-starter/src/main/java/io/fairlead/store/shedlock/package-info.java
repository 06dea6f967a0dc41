/** A ShedLock provider on a {@code FairleadStore}. It needs no Spring. <b>Threads:</b> any. */
@NullMarked
package io.fairlead.store.shedlock;

import org.jspecify.annotations.NullMarked;
