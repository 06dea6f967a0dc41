package io.fairlead.raft.spi;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of a member. It stores log entries and hard state on disk, in one sequence.
 *
 * <p><b>Threads:</b> a single writer calls {@link #append} and {@link #sync}. The writer may move between threads, and
 * each of its calls happens-before the next. Any thread may call {@link #read} and {@link #compact} concurrently with
 * the writer.
 *
 * <p><b>Failure:</b> after an {@link IOException} from {@code append} or {@code sync}, the store is unusable, and the
 * member must stop and recover. A failed sync is never retried.
 */
public interface LogStore extends AutoCloseable {
    /** {@return the state that was recovered when the store was opened} */
    Recovered recovered();

    /**
     * Writes one batch after all previous batches. The batch is durable only after {@link #sync}.
     *
     * @param write the changes; its entries must not be modified afterward
     * @throws IOException if an I/O error occurs; the store is then unusable
     */
    void append(Write write) throws IOException;

    /**
     * Makes everything appended so far durable.
     *
     * @throws IOException if an I/O error occurs; it is then unknown what is durable, and the store is unusable
     */
    void sync() throws IOException;

    /**
     * Reads the entries from {@code from} (inclusive) to {@code to} (exclusive), up to a total of about
     * {@code maxBytes}. Fewer entries may be returned if the log changes during the call. Only synced entries are read.
     *
     * @param from the index of the first entry to read, at least 1
     * @param to the index after the last entry to read
     * @param maxBytes the limit for the encoded size of the entries; the first entry is read even if it is larger
     * @return the entries in order, with verified checksums; empty if {@code from} is compacted or after the end of the
     *     log
     * @throws IOException if an I/O error occurs or an entry is corrupt; the message names the file and the offset
     */
    List<Entry> read(long from, long to, int maxBytes) throws IOException;

    /**
     * Discards the entries before {@code firstIndex}. Entries that share a file with later entries may remain. It is
     * called only after a snapshot or the state machine has made the effects of these entries durable.
     *
     * @param firstIndex the index of the first entry that must be kept
     * @throws IOException if a file cannot be deleted; the log is still intact
     */
    void compact(long firstIndex) throws IOException;

    /**
     * Prepares what the writer needs next, for example by preallocating a file, so that the writer does not have to
     * wait. A background thread calls it from time to time, concurrently with the writer. It does nothing if everything
     * is ready.
     *
     * @throws IOException if an I/O error occurs; the writer detects such errors independently
     */
    default void prepareNextSegment() throws IOException {}

    /**
     * {@return whether {@link #prepareNextSegment} should be called now} Return true only shortly before the segment is
     * needed, because until then compaction may free a file that can be reused. The writer calls this method.
     */
    default boolean needsNextSegment() {
        return false;
    }

    /**
     * Gives back disk space that the log does not need at its current write rate: preallocated space, and entries that
     * {@link #compact} has left. The writer calls it every few seconds after a preallocation or a compaction, until the log is idle.
     *
     * @param recentBytes the size of the entries that were appended in those seconds; 0 if the log is idle
     * @throws IOException if an I/O error has made the store unusable
     */
    default void trim(long recentBytes) throws IOException {}

    /**
     * Starts the repair of a corrupt log and makes it writable. The log now ends at {@code recovered().last()}, and the
     * files after the corruption are kept under other names. The corruption is recorded first, so that it is reported
     * each time the log is opened until {@link #endRepair} is called.
     *
     * <p>This method is called before the first append, and only if {@code recovered().corruption()} is not null. Until
     * then, the store changes nothing on disk and appends fail.
     *
     * @throws IOException if an I/O error occurs; the log is still corrupt
     */
    default void beginRepair() throws IOException {
        throw new UnsupportedOperationException(
                "a LogStore that reports corruption must implement beginRepair and" + " endRepair");
    }

    /**
     * Ends the repair after all lost entries have been restored and synced. It deletes the record of the corruption and
     * the files that were kept. Any thread may call it.
     *
     * @throws IOException if an I/O error occurs; the corruption may be reported again
     */
    default void endRepair() throws IOException {
        throw new UnsupportedOperationException(
                "a LogStore that reports corruption must implement beginRepair and" + " endRepair");
    }

    /** {@return the index of the first stored entry, or the last index + 1 if the log is empty} */
    long firstIndex();

    /** {@return the number of written bytes that are still stored} The files may use more disk space. */
    long sizeBytes();

    @Override
    void close() throws IOException;

    /**
     * One batch of changes, applied in the order of the components. It is atomic: after a crash, either all of it or
     * none of it is recovered.
     *
     * @param reset if not null, the whole log is discarded and now starts after this entry, because a snapshot was
     *     installed
     * @param truncateFrom if not 0, the entries from this index on are removed (Raft paper, §5.3)
     * @param entries the consecutive entries to append
     * @param hardState if not null, the new hard state
     */
    record Write(
            @Nullable EntryId reset,
            long truncateFrom,
            List<Entry> entries,
            @Nullable HardState hardState) {}

    /**
     * The contents of a log at the time it is opened.
     *
     * @param hardState the newest hard state, or {@link HardState#INITIAL} if there is none
     * @param beforeFirst the entry that precedes the first entry, or {@link EntryId#ZERO} if the log starts at index 1
     * @param last the last entry, or {@code beforeFirst} if the log is empty
     * @param terms the first entry of every term in the log, in order
     * @param configurations every configuration entry in the log, in order
     * @param tail the newest entries that fit in the cache, ending with {@code last}
     * @param acknowledgedIndex the last index that this member may have acknowledged; a value greater than
     *     {@code last.index()} means that entries were lost
     * @param corruption the corruption that was found or is being repaired, or null if the log is intact. If it is not
     *     null, {@code hardState} is the newest readable one, even if that is stored after the corruption
     */
    record Recovered(
            HardState hardState,
            EntryId beforeFirst,
            EntryId last,
            List<EntryId> terms,
            List<ConfigurationEntry> configurations,
            List<Entry> tail,
            long acknowledgedIndex,
            @Nullable Damage corruption) {
        /**
         * @return the same as the new name
         * @deprecated Use {@link #corruption()}.
         */
        @Deprecated
        public @Nullable Damage damage() {
            return corruption;
        }
    }

    /**
     * A configuration and its position in the log.
     *
     * @param id the term and index of the entry
     * @param configuration the configuration in the entry
     */
    record ConfigurationEntry(EntryId id, Configuration configuration) {}
}
