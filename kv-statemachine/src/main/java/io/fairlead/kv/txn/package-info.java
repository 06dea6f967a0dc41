/**
 * Executes transactions: evaluates the comparisons, then runs the success or the failure branch. Internal.
 *
 * <p>Only the applier thread executes transactions that write.
 */
@NullMarked
package io.fairlead.kv.txn;

import org.jspecify.annotations.NullMarked;
