/**
 * The rules of ZooKeeper's tree, whose nodes are keys of the store: paths, access lists, and what a write comes to. Nothing here
 * knows the store; objects belong to the thread that makes them.
 */
@NullMarked
package io.fairlead.kv.tree;

import org.jspecify.annotations.NullMarked;
