/** The names of the keys that the server and the store keep for themselves. Internal. It has only constants. */
@NullMarked
package io.fairlead.kv.keys;

import org.jspecify.annotations.NullMarked;
