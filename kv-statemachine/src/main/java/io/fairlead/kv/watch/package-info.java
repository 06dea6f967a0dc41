/**
 * Watches, which deliver the changes of the store: recent changes from memory and older ones from disk.
 *
 * <p>This package runs on its own worker thread. The applier thread only reports what it has changed.
 *
 * <p>Events are batched only when the member is busy: after 500 messages within 10 ms to ranges that have 16 or more
 * watchers, further events for such ranges wait for the end of those 10 ms. Other watchers are never delayed.
 */
@NullMarked
package io.fairlead.kv.watch;

import org.jspecify.annotations.NullMarked;
