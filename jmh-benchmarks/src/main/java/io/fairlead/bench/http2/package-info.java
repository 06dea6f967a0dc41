/**
 * A minimal gRPC client that uses very little CPU: it builds requests by patching templates, and inspects responses
 * without fully decoding them.
 *
 * <p>Each object is confined to the event loop of its connection.
 */
@NullMarked
package io.fairlead.bench.http2;

import org.jspecify.annotations.NullMarked;
