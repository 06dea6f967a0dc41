/**
 * The xDS adapter for Envoy and proxyless gRPC. Requests are recorded on the connection's thread. All other state is
 * confined to tasks that run one at a time on the render threads.
 */
@NullMarked
package io.fairlead.server.adapter.xds;

import org.jspecify.annotations.NullMarked;
