/**
 * A door for ZooKeeper's clients. Writes are commands of the store; reads and watches are served from a copy of the tree in memory.
 * One event loop owns that copy and all connections, which is what keeps events and replies in ZooKeeper's order.
 */
@NullMarked
package io.fairlead.server.zookeeper;

import org.jspecify.annotations.NullMarked;
