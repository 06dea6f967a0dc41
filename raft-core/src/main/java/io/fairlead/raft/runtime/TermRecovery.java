package io.fairlead.raft.runtime;

import io.fairlead.raft.core.Terms;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the term IDs of a member at startup. <b>Threads:</b> the thread that opens the group. */
final class TermRecovery {
    private TermRecovery() {}

    /** Returns the known terms of the compacted entries, followed by those of the log. */
    static List<TermStart> read(GroupContext<?> context, LogStore.Recovered log, @Nullable SnapshotMeta snapshot)
            throws IOException {
        EntryId start = log.beforeFirst();
        List<TermStart> terms = new ArrayList<>(Terms.upTo(snapshot == null ? List.of() : snapshot.terms(), start));
        if (terms.isEmpty()) {
            // The file does not match if an earlier release has compacted the log since.
            terms.addAll(Terms.upTo(context.historyFiles().readTerms(), start));
        }
        int remaining = log.terms().size();
        for (EntryId first : log.terms()) {
            boolean isReported = remaining-- <= Terms.MAX_REPORTED;
            if (first.term() > start.term()) {
                terms.add(new TermStart(first.term(), first.index(), isReported ? readId(context.log(), first) : 0));
            }
        }
        return terms;
    }

    /** Returns whether the log has the snapshot's last term from another leader. */
    static boolean hasOtherLeader(LogStore entries, LogStore.Recovered log, SnapshotMeta snapshot) {
        return log.terms().stream()
                .filter(first -> first.term() == snapshot.lastIncluded().term()
                        && first.term() > log.beforeFirst().term())
                .anyMatch(first -> Terms.differ(readId(entries, first), Terms.lastId(snapshot.terms())));
    }

    private static long readId(LogStore entries, EntryId first) {
        try {
            List<Entry> found = entries.read(first.index(), first.index() + 1, 1);
            return found.isEmpty() ? 0 : Terms.idOf(found.get(0));
        } catch (IOException e) {
            return 0; // An entry that nothing else needs must not prevent the start. Other readers report the error.
        }
    }
}
