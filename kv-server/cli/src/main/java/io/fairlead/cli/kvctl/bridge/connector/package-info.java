/**
 * The calls that {@code kvctl bridge} makes to Fairlead, Nacos, Consul and ZooKeeper. They run on the threads of the
 * bridge's tasks.
 */
@NullMarked
package io.fairlead.cli.kvctl.bridge.connector;

import org.jspecify.annotations.NullMarked;
