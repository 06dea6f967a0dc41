/**
 * Generates HTTP/1.1 load for etcd's JSON gateway and for Eureka.
 *
 * <p><b>Threads:</b> each connection is confined to its event loop.
 */
@NullMarked
package io.fairlead.bench.http1;

import org.jspecify.annotations.NullMarked;
