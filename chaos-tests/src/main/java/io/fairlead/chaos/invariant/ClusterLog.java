package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records every log prefix that any member has had, as a hash, and the committed entries. The invariants share this
 * record. The cost of an update is proportional to the change.
 */
public final class ClusterLog {
    /** A copy of one member's current log, reduced to terms and prefix hashes. */
    static final class LogMirror {
        int processRun = -1;
        long base;
        long first;
        long[] terms = new long[64];
        long[] hashes = new long[64];
        int count;
        boolean shrunk;
        long kept;
        long checked;

        long lastIndex() {
            return base + count - 1;
        }

        long termAt(long index) {
            return terms[(int) (index - base)];
        }

        long hashAt(long index) {
            return hashes[(int) (index - base)];
        }

        boolean containsIndex(long index) {
            return index >= base && index <= lastIndex();
        }
    }

    private final MemberMap<LogMirror> mirrors = new MemberMap<>(LogMirror::new);
    private final EntryIdMap prefixHashes = new EntryIdMap();
    private final TreeMap<Long, Long> committedByTerm = new TreeMap<>();
    private long[] committedHashes;
    private long[] committedTerms;
    private long commitIndex;

    /** Creates the record for a cluster whose log starts after {@code beforeFirst}. */
    public ClusterLog(EntryId beforeFirst) {
        prefixHashes.putIfAbsent(beforeFirst.term(), beforeFirst.index(), 0);
        commitIndex = beforeFirst.index();
        committedHashes = new long[(int) commitIndex + 1024];
        committedTerms = new long[(int) commitIndex + 1024];
        committedTerms[(int) commitIndex] = beforeFirst.term();
    }

    /** Returns the highest commit index that any member has reached. */
    public long commitIndex() {
        return commitIndex;
    }

    /** Returns the ID of the committed entry at an index, which must not exceed {@link #commitIndex()}. */
    public EntryId committedEntryIdAt(long index) {
        return new EntryId(committedTerms[(int) index], index);
    }

    /** Returns the highest index known to have been committed in a term before {@code term}. */
    long commitIndexBeforeTerm(long term) {
        Map.Entry<Long, Long> lower = committedByTerm.lowerEntry(term);
        return lower == null ? 0 : lower.getValue();
    }

    LogMirror logMirrorOf(long member) {
        return mirrors.getOrCreate(member);
    }

    /** Returns the index up to which a member's last step left its log unchanged. */
    long lastUnchangedIndex(long member) {
        return logMirrorOf(member).kept;
    }

    private static long extendPrefixHash(long prefix, long term) {
        long z = (prefix ^ (term * 0x9E3779B97F4A7C15L)) * 0xBF58476D1CE4E5B9L;
        return z ^ (z >>> 29);
    }

    /** Updates the copy of a member's log. Throws if the Log Matching property is violated (§5.3). */
    void updateLogMirror(MemberView member, RaftServer server) {
        LogMirror mirror = logMirrorOf(member.id());
        mirror.shrunk = false;
        boolean restarted = mirror.processRun != member.processRun();
        if (restarted) {
            mirror.processRun = member.processRun();
            resetMirror(mirror, server);
        }
        long last = server.lastIndex();
        long first = server.firstIndex() - 1;
        long previousLast = mirror.lastIndex();
        if (first > previousLast || (first > mirror.first && isReplacedBySnapshot(mirror, server, first))) {
            resetMirror(mirror, server);
        }
        mirror.first = first;
        long same = Math.min(last, mirror.lastIndex());
        while (same > Math.max(mirror.base, first) && server.termAt(same) != mirror.termAt(same)) {
            same--;
        }
        mirror.kept = restarted ? last : same;
        if (same < previousLast) {
            mirror.shrunk = true;
            mirror.count = (int) (same - mirror.base + 1);
        }
        spotCheckEntryTerm(mirror, server, member);
        for (long index = mirror.lastIndex() + 1; index <= last; index++) {
            appendToMirror(mirror, server.termAt(index), member);
        }
    }

    /**
     * Returns whether a snapshot has replaced the log, because the snapshot's last entry conflicts with the log's entry
     * at that index.
     */
    private static boolean isReplacedBySnapshot(LogMirror mirror, RaftServer server, long first) {
        return mirror.containsIndex(first) && server.termAt(first) != mirror.termAt(first);
    }

    private void resetMirror(LogMirror mirror, RaftServer server) {
        mirror.base = server.firstIndex() - 1;
        mirror.first = mirror.base;
        EntryId before = server.entryId(mirror.base);
        long hash = prefixHashes.get(before.term(), before.index());
        if (hash == EntryIdMap.NONE) {
            throw new SafetyViolation(
                    "I3", "log matching", "a log starts after " + before + ", which no member ever had");
        }
        mirror.terms[0] = before.term();
        mirror.hashes[0] = hash;
        mirror.count = 1;
    }

    /** Checks that an existing entry still has its term. Each call checks one entry, cycling through the log. */
    private static void spotCheckEntryTerm(LogMirror mirror, RaftServer server, MemberView member) {
        long index = mirror.checked + 1;
        if (!mirror.containsIndex(index) || index < mirror.first) {
            index = Math.max(mirror.base, mirror.first);
        }
        mirror.checked = index;
        if (server.termAt(index) != mirror.termAt(index)) {
            throw new SafetyViolation(
                    "I3",
                    "log matching",
                    "member " + member.id() + " changed the term of entry " + index + " from " + mirror.termAt(index)
                            + " to " + server.entryId(index));
        }
    }

    private void appendToMirror(LogMirror mirror, long term, MemberView member) {
        if (mirror.count == mirror.terms.length) {
            mirror.terms = Arrays.copyOf(mirror.terms, mirror.count * 2);
            mirror.hashes = Arrays.copyOf(mirror.hashes, mirror.count * 2);
        }
        long hash = extendPrefixHash(mirror.hashes[mirror.count - 1], term);
        mirror.terms[mirror.count] = term;
        mirror.hashes[mirror.count] = hash;
        mirror.count++;
        long known = prefixHashes.putIfAbsent(term, mirror.lastIndex(), hash);
        if (known != EntryIdMap.NONE && known != hash) {
            throw new SafetyViolation(
                    "I3",
                    "log matching",
                    "member " + member.id() + " has " + new EntryId(term, mirror.lastIndex())
                            + " after a different prefix than other members");
        }
    }

    /** Records a member's commit index. Throws if two members have committed different entries (§5.4.3). */
    void recordCommitIndex(MemberView member, RaftServer server) {
        long commit = server.commitIndex();
        LogMirror mirror = logMirrorOf(member.id());
        if (!mirror.containsIndex(commit)) {
            return;
        }
        if (commit <= commitIndex) {
            if (mirror.hashAt(commit) != committedHashes[(int) commit]) {
                throw new SafetyViolation(
                        "I9",
                        "committed prefixes agree",
                        "member " + member.id() + " committed " + server.entryId(commit) + ", others "
                                + committedEntryIdAt(commit));
            }
            return;
        }
        while (commit >= committedHashes.length) {
            committedHashes = Arrays.copyOf(committedHashes, committedHashes.length * 2);
            committedTerms = Arrays.copyOf(committedTerms, committedTerms.length * 2);
        }
        if (mirror.containsIndex(commitIndex) && mirror.hashAt(commitIndex) != committedHashes[(int) commitIndex]) {
            throw new SafetyViolation(
                    "I9",
                    "committed prefixes agree",
                    "member " + member.id() + " committed up to " + server.entryId(commit) + " without the committed "
                            + committedEntryIdAt(commitIndex));
        }
        for (long index = commitIndex + 1; index <= commit; index++) {
            committedHashes[(int) index] = mirror.hashAt(index);
            committedTerms[(int) index] = mirror.termAt(index);
        }
        commitIndex = commit;
        committedByTerm.merge(server.term(), commit, Math::max);
    }

    /** Returns whether a member's log contains all committed entries up to {@code index}. */
    boolean hasCommittedPrefix(MemberView member, long index) {
        LogMirror mirror = logMirrorOf(member.id());
        return index == 0
                || index < mirror.base
                || (index <= mirror.lastIndex() && mirror.hashAt(index) == committedHashes[(int) index]);
    }
}
