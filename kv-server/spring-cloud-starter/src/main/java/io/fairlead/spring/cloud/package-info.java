/**
 * Spring Cloud on {@code fairlead-client}: registration, discovery, load balancing and live configuration. The same
 * classes run on Spring Boot 3 and 4, so they avoid the types that Boot 4 has moved.
 *
 * <p><b>Threads:</b> the beans are thread-safe. A refresh runs on the client's listener thread.
 */
@NullMarked
package io.fairlead.spring.cloud;

import org.jspecify.annotations.NullMarked;
