/**
 * The store's unversioned data, such as leases, alarms and users. It is written in the same batch as the keys.
 * Internal.
 *
 * <p>Only the applier thread uses the tables. Any thread that holds a view may use the readers.
 */
@NullMarked
package io.fairlead.kv.table;

import org.jspecify.annotations.NullMarked;
