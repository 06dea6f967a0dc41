/**
 * The service registry that all protocol adapters share. Instances are stored as keys, with a lease if they need
 * heartbeats, and are cached in memory. Internal.
 *
 * <p>Adapters may call it from any thread. The cache is updated on the store's watch thread, and its snapshots are
 * immutable.
 *
 * <p>While a heartbeat timeout is written, renewals of that lease wait ({@code LeaseKeeper.ifIdle}), and the heartbeat
 * then reads the record. A heartbeat therefore either prevents the timeout, or finds and clears it.
 */
@NullMarked
package io.fairlead.server.service.registry;

import org.jspecify.annotations.NullMarked;
