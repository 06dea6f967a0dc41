/**
 * Simulates the key-value store: real state machines on RocksDB, a reference model, and clients that write, read and
 * watch.
 */
@NullMarked
package io.fairlead.chaos.kv;

import org.jspecify.annotations.NullMarked;
