package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.RaftMessage;

/** Checks that entries with the same index and term have the same, uncorrupted bytes on all members (§5.3). */
final class EntriesAreUnique extends Invariant implements Invariant.MessageObserver {
    private final EntryIdMap checksums = new EntryIdMap();

    EntriesAreUnique() {
        super("I3b", "index and term identify one entry");
    }

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        if (message instanceof AppendEntries append) {
            for (Entry entry : append.entries()) {
                recordAndCompareChecksum(from, entry);
            }
        }
    }

    private void recordAndCompareChecksum(MemberView member, Entry entry) {
        long known = checksums.putIfAbsent(entry.term(), entry.index(), entry.crc32c());
        if (known == EntryIdMap.NONE && !entry.isIntact()) {
            throw violation("member " + member.id() + " has a corrupt " + entry);
        }
        if (known != EntryIdMap.NONE && known != entry.crc32c()) {
            throw violation("member " + member.id() + " has different content in " + entry + " than was seen before");
        }
    }
}
