package io.fairlead.raft.core;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disk writes of one step, and the messages that must wait for them. Batches are written in order. Several may be
 * in flight, and one sync may cover several.
 *
 * @param number the sequence number of the batch, starting at 1
 * @param reset if not null, the log is discarded and restarts after this entry
 * @param truncateFrom if not 0, the entries from this index on are removed first
 * @param entries the entries to append
 * @param hardState if not null, the new hard state
 * @param endsRepair whether to durably clear repair mode after this batch, before its completion is reported
 * @param mustSync false if the batch changes nothing that needs a sync of its own
 * @param messagesAfterSync the messages to send, in order, once this batch and all earlier ones are durable
 */
public record PersistBatch(
        long number,
        @Nullable EntryId reset,
        long truncateFrom,
        List<Entry> entries,
        @Nullable HardState hardState,
        boolean endsRepair,
        boolean mustSync,
        List<RaftMessage> messagesAfterSync) {}
