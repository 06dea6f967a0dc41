/**
 * The engine of {@code kvctl bridge}. It compares the states of two registries, and knows none of their protocols. Each
 * comparison is a {@link io.fairlead.cli.kvctl.bridge.Task} with one owner thread.
 */
@NullMarked
package io.fairlead.cli.kvctl.bridge;

import org.jspecify.annotations.NullMarked;
