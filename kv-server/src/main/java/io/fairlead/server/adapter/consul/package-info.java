/**
 * Protocol adapter for Consul clients: services, health checks, keys and sessions. Every member acts as the same agent.
 *
 * <h2>When a blocking query returns without a change</h2>
 *
 * <ul>
 *   <li>A service shares one index with its checks, and so does a node. A node's index can also move when another node
 *       loses a service.
 *   <li>{@code /v1/health/state} and filtered service lists wake for every change of the catalog.
 *   <li>The prefix has more than about 100,000 keys, or many keys near it were deleted and compacted.
 *   <li>The member restarts, or serves the lists of more than 256 namespaces and groups.
 *   <li>The cluster has not reached the requested index.
 * </ul>
 */
@NullMarked
package io.fairlead.server.adapter.consul;

import org.jspecify.annotations.NullMarked;
