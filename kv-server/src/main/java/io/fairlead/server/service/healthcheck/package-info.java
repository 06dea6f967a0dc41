/**
 * Health checks of registered instances. The members share the probes over TCP, HTTP or gRPC, and the leader detects
 * missed heartbeats. The results are stored in the instances' records.
 */
@NullMarked
package io.fairlead.server.service.healthcheck;

import org.jspecify.annotations.NullMarked;
