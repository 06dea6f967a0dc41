/**
 * The registry by node, as Consul's API and DNS names present it. The indexes that it reads are part of each registry
 * snapshot. Internal.
 *
 * <p>A catalog is immutable, and may be read on any thread. The follower of nodes runs on the registry's worker.
 */
@NullMarked
package io.fairlead.server.service.catalog;

import org.jspecify.annotations.NullMarked;
