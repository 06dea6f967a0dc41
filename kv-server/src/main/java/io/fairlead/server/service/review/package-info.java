/** Change requests, and the namespaces that require them. Any thread may use these classes; nothing blocks. */
@NullMarked
package io.fairlead.server.service.review;

import org.jspecify.annotations.NullMarked;
