/** Configures a {@code FairleadStore} in a Spring Boot application. <b>Threads:</b> any. */
@NullMarked
package io.fairlead.store.spring;

import org.jspecify.annotations.NullMarked;
