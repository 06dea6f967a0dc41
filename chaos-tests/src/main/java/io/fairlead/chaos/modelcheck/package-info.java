/**
 * Drives real consensus cores step by step, without a runtime. The model checker explores every order of events in
 * small clusters of them, and scripted tests run chosen orders.
 */
@NullMarked
package io.fairlead.chaos.modelcheck;

import org.jspecify.annotations.NullMarked;
