/** The periodic corruption check, in which members compare the hashes of their stores. Internal. */
@NullMarked
package io.fairlead.kv.comparison;

import org.jspecify.annotations.NullMarked;
