/**
 * Enforces the storage quota and compacts old history automatically. Internal.
 *
 * <p>The quota and auto-compaction each run on their own worker thread.
 */
@NullMarked
package io.fairlead.kv.space;

import org.jspecify.annotations.NullMarked;
