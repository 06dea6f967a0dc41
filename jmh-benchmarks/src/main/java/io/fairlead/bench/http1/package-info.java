/**
 * Load over HTTP/1.1: etcd's JSON gateway, and Eureka.
 *
 * <p><b>Threads:</b> a connection belongs to its event loop.
 */
@NullMarked
package io.fairlead.bench.http1;

import org.jspecify.annotations.NullMarked;
