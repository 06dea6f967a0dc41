/** Environments: namespaces, and the export, import, cloning, comparison and search of their documents. */
@NullMarked
package io.fairlead.server.service.environment;

import org.jspecify.annotations.NullMarked;
