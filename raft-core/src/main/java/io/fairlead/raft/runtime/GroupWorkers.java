package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;

/**
 * The workers that run a group's stages. Several groups can share a worker.
 *
 * @param loop owns the Raft core
 * @param logWriter appends to the log and syncs it
 * @param applier owns the state machine
 * @param background runs tasks that take milliseconds: log reads, snapshot transfers and compaction
 * @param snapshots writes snapshots, which can take any length of time
 * @param notifier reports failures to callers, because their callbacks must not run on the loop
 */
record GroupWorkers(
        Worker loop, Worker logWriter, Worker applier, Worker background, Worker snapshots, Worker notifier) {}
