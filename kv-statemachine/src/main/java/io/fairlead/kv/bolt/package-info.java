/**
 * Reads and writes files of bbolt, etcd's storage engine, without interpreting their records. Writing is sequential and
 * uses bounded memory; reading validates the file structure. Internal.
 *
 * <p>The classes are not thread-safe.
 */
@NullMarked
package io.fairlead.kv.bolt;

import org.jspecify.annotations.NullMarked;
