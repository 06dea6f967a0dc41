/**
 * The client workloads that run during fault injection. {@link io.fairlead.chaos.real.workload.Workloads} lists them.
 */
@NullMarked
package io.fairlead.chaos.real.workload;

import org.jspecify.annotations.NullMarked;
