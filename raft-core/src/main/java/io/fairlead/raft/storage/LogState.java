package io.fairlead.raft.storage;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore.ConfigurationEntry;
import io.fairlead.raft.spi.LogStore.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks a log's metadata as writes are applied: its bounds, terms, configurations and hard state. This class is not
 * thread-safe.
 */
final class LogState {
    private HardState hardState = HardState.INITIAL;
    private EntryId beforeFirst = EntryId.ZERO;
    private EntryId last = EntryId.ZERO;
    private final List<EntryId> terms = new ArrayList<>();
    private final List<ConfigurationEntry> configurations = new ArrayList<>();

    /** Resets the state so that the log starts at the given segment. */
    void startAtSegment(SegmentHeader header) {
        terms.clear();
        configurations.clear();
        hardState = header.hardState();
        beforeFirst = header.prev();
        last = header.prev();
    }

    /**
     * Returns the reason why the write is invalid for this log, or an empty string if it is valid. A gap in the indexes
     * or a decreasing term would break the Log Matching property (Raft paper, §5.3).
     */
    String validateWrite(Write write) {
        EntryId reset = write.reset();
        EntryId prev = reset == null ? last : reset;
        if (write.truncateFrom() != 0) {
            EntryId start = reset == null ? beforeFirst : reset;
            if (write.truncateFrom() <= start.index() || write.truncateFrom() > prev.index() + 1) {
                return "invalid truncation from entry " + write.truncateFrom() + " in a log from " + start + " to "
                        + prev;
            }
            prev = reset == null ? new EntryId(termAt(write.truncateFrom() - 1), write.truncateFrom() - 1) : reset;
        }
        List<Entry> entries = write.entries();
        long term = prev.term();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() != prev.index() + 1 + i || entry.term() < term) {
                return "entry " + entry + " at position " + i + " cannot follow entry " + prev;
            }
            term = entry.term();
        }
        return "";
    }

    void applyWrite(Write write) {
        EntryId reset = write.reset();
        if (reset != null) {
            terms.clear();
            configurations.clear();
            beforeFirst = reset;
            last = reset;
        }
        if (write.truncateFrom() != 0) {
            truncateFrom(write.truncateFrom());
        }
        List<Entry> entries = write.entries();
        for (int i = 0; i < entries.size(); i++) {
            recordTermAndConfiguration(
                    entries.get(i), i == 0 ? last.term() : entries.get(i - 1).term());
        }
        if (!entries.isEmpty()) {
            last = entries.get(entries.size() - 1).id();
        }
        HardState written = write.hardState();
        if (written != null) {
            hardState = written;
        }
    }

    private void recordTermAndConfiguration(Entry entry, long termBefore) {
        if (entry.term() != termBefore || terms.isEmpty()) {
            terms.add(entry.id());
        }
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.add(new ConfigurationEntry(entry.id(), Configuration.decode(entry.payload())));
        }
    }

    private void truncateFrom(long index) {
        while (!terms.isEmpty() && terms.get(terms.size() - 1).index() >= index) {
            terms.remove(terms.size() - 1);
        }
        configurations.removeIf(configuration -> configuration.id().index() >= index);
        last = index - 1 == beforeFirst.index() ? beforeFirst : new EntryId(termAt(index - 1), index - 1);
    }

    /** Returns the term of the entry at {@code index}, which must be in the log. */
    long termAt(long index) {
        long term = beforeFirst.term();
        for (int i = 0; i < terms.size() && terms.get(i).index() <= index; i++) {
            term = terms.get(i).term();
        }
        return term;
    }

    /** Sets a hard state that recovery found outside the replayed batches, for example after a corrupt region. */
    void restoreHardState(HardState found) {
        hardState = found;
    }

    HardState hardState() {
        return hardState;
    }

    EntryId entryIdBeforeLogStart() {
        return beforeFirst;
    }

    EntryId lastEntryId() {
        return last;
    }

    List<EntryId> firstEntryIdOfEachTerm() {
        return List.copyOf(terms);
    }

    List<ConfigurationEntry> configurations() {
        return List.copyOf(configurations);
    }
}
