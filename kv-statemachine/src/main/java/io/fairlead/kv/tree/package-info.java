/**
 * The rules of ZooKeeper's tree, whose nodes are stored as keys: paths, ACLs, and the key changes that each operation
 * causes. This package does not depend on the storage engine, and its objects are not thread-safe.
 */
@NullMarked
package io.fairlead.kv.tree;

import org.jspecify.annotations.NullMarked;
