package io.fairlead.chaos.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Models what a log must contain after a crash: all synced writes, followed by any prefix of the unsynced ones. */
final class LogModel {
    /** The content of a log after a write. The entries start at index {@code beforeFirst.index() + 1}. */
    record Content(EntryId beforeFirst, List<Entry> entries, HardState hardState) {
        static final Content EMPTY = new Content(EntryId.ZERO, List.of(), HardState.INITIAL);

        EntryId lastEntryId() {
            return entries.isEmpty()
                    ? beforeFirst
                    : entries.get(entries.size() - 1).id();
        }

        Entry entryAt(long index) {
            return entries.get((int) (index - beforeFirst.index() - 1));
        }

        Content withWriteApplied(Write write) {
            EntryId before = beforeFirst;
            List<Entry> all = new ArrayList<>(entries);
            EntryId reset = write.reset();
            if (reset != null) {
                before = reset;
                all.clear();
            }
            if (write.truncateFrom() != 0) {
                all.subList((int) (write.truncateFrom() - before.index() - 1), all.size())
                        .clear();
            }
            all.addAll(write.entries());
            HardState written = write.hardState();
            return new Content(before, List.copyOf(all), written == null ? hardState : written);
        }
    }

    /** The contents that a crash may leave: the one at the last sync, and one for each later write. */
    private final List<Content> possible = new ArrayList<>(List.of(Content.EMPTY));

    private long compactionIndex = 1;

    /** Returns the log's content including unsynced writes. */
    Content latestContent() {
        return possible.get(possible.size() - 1);
    }

    /** Returns the log's content at the last sync. */
    Content durableContent() {
        return possible.get(0);
    }

    /** Records a write. Must be called before the write is passed to the log. */
    void recordWrite(Write write) {
        possible.add(latestContent().withWriteApplied(write));
    }

    /** Records that a sync has made all writes durable. */
    void recordSync() {
        Content now = latestContent();
        possible.clear();
        possible.add(now);
    }

    /** Records a compaction. Must be called before the log is compacted. */
    void recordCompaction(long firstIndex) {
        compactionIndex = firstIndex;
    }

    /** Returns the index before which entries may have been compacted. */
    long compactionIndex() {
        return compactionIndex;
    }

    /** Checks a recovered log against the model, and then treats the recovered content as durable. */
    void verifyAndAdoptRecoveredLog(LogStore log) throws IOException {
        Recovered found = log.recovered();
        assertThat(found.corruption()).isNull();
        List<Content> matches = new ArrayList<>();
        for (Content content : possible) {
            if (content.lastEntryId().equals(found.last())
                    && content.hardState().equals(found.hardState())
                    && recoveredLogMatches(content, found, log)) {
                matches.add(content);
            }
        }
        assertThat(matches)
                .as("found %s with %s, expected one of %s", found.last(), found.hardState(), this)
                .isNotEmpty();
        Content content = matches.get(matches.size() - 1);
        possible.clear();
        possible.add(content);
    }

    private boolean recoveredLogMatches(Content content, Recovered found, LogStore log) throws IOException {
        long first = found.beforeFirst().index() + 1;
        // Skip entries from before a log reset that are not yet compacted.
        if (first < content.beforeFirst().index() + 1) {
            first = content.beforeFirst().index() + 1;
        }
        assertThat(first)
                .isLessThanOrEqualTo(
                        Math.max(compactionIndex, content.beforeFirst().index() + 1));
        return hasSameEntries(content, first, readAllEntriesFrom(log, first))
                && hasSameEntries(content, first, found.tail());
    }

    /** Reads all entries from index {@code first} to the end of the log. */
    static List<Entry> readAllEntriesFrom(LogStore log, long first) throws IOException {
        List<Entry> all = new ArrayList<>();
        List<Entry> batch = log.read(first, Long.MAX_VALUE, 700);
        while (!batch.isEmpty()) {
            all.addAll(batch);
            batch = log.read(first + all.size(), Long.MAX_VALUE, 700);
        }
        return all;
    }

    private static boolean hasSameEntries(Content content, long first, List<Entry> entries) {
        long begin = entries.isEmpty()
                ? content.lastEntryId().index() + 1
                : entries.get(0).index();
        if (begin < first || content.lastEntryId().index() - begin + 1 != entries.size()) {
            return false;
        }
        for (Entry entry : entries) {
            ByteBuffer expected = content.entryAt(entry.index()).encoded();
            if (!entry.encoded().equals(expected)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Content content : possible) {
            text.append(content.beforeFirst())
                    .append("..")
                    .append(content.lastEntryId())
                    .append(' ')
                    .append(content.hardState())
                    .append("; ");
        }
        return text.toString();
    }
}
