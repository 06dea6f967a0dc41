/** A door for clients of etcd 2: the keys of the store that begin with a slash, seen as a tree. Any thread may use it. */
@NullMarked
package io.fairlead.server.etcd2;

import org.jspecify.annotations.NullMarked;
