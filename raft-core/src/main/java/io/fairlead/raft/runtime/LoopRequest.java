package io.fairlead.raft.runtime;

import java.util.concurrent.CompletableFuture;

/** A loop task with a caller's future. If the group stops first, the task does not run and {@code done} fails. */
record LoopRequest(CompletableFuture<?> done, LoopTask task) {}
