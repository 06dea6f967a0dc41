/** Benchmarks of the transport between members: frame encoding, and messaging over loopback sockets. */
@NullMarked
package io.fairlead.bench.transport;

import org.jspecify.annotations.NullMarked;
