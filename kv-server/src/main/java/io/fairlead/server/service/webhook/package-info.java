/**
 * Webhooks. The leader reads the store's history ({@code EventScan}), and appends the events to a stored queue for each
 * webhook ({@code EventCollector}), which neither a failover nor a compaction affects. A {@code QueueSender} empties each
 * queue. No request of a client does any of this work. The worker of the leader jobs owns the state; nothing blocks.
 */
@NullMarked
package io.fairlead.server.service.webhook;

import org.jspecify.annotations.NullMarked;
