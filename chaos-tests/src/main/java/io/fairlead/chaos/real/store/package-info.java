/** An application that uses the exported API of {@code fairlead-store}, and the workloads that test it under faults. */
@NullMarked
package io.fairlead.chaos.real.store;

import org.jspecify.annotations.NullMarked;
