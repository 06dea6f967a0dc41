/**
 * The subset of ZooKeeper's client protocol that the load generator needs.
 *
 * <p>Each object is confined to the event loop of its connection.
 */
@NullMarked
package io.fairlead.bench.zookeeper;

import org.jspecify.annotations.NullMarked;
