/** A door for Envoy and for gRPC without a proxy. The registry's worker owns all of it but what a client wants, which its stream guards. */
@NullMarked
package io.fairlead.server.xds;

import org.jspecify.annotations.NullMarked;
