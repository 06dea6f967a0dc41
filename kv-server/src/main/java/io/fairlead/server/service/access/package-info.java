/** Access control in the terms of services and documents: grants by resource, API tokens and anonymous roles. */
@NullMarked
package io.fairlead.server.service.access;

import org.jspecify.annotations.NullMarked;
