/**
 * Reads ZooKeeper's snapshots and transaction logs, and sends their znodes to a cluster. ZooKeeper's own reader would
 * add several megabytes and a native library to the distribution, changes the directory that it reads, and does not
 * notice missing transactions. All objects belong to the command's thread.
 */
@NullMarked
package io.fairlead.cli.kvctl.zookeeper;

import org.jspecify.annotations.NullMarked;
