package io.fairlead.raft.runtime;

import io.fairlead.raft.core.HistoryTag;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.SplitMix;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.storage.FileStores;
import io.fairlead.raft.storage.LogInspector;
import io.fairlead.raft.storage.MemberFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects the groups in the data directory of a stopped member. For disaster recovery, it also makes this member the
 * only voter of each group.
 *
 * <p><b>Threads:</b> one thread, which must hold the directory's lock.
 */
public final class OfflineGroups {
    private static final Logger log = LoggerFactory.getLogger(OfflineGroups.class);

    // A small segment is enough, because recovery writes only one entry.
    private static final int SEGMENT_BYTES = 1 << 20;

    private OfflineGroups() {}

    /** Returns the directory of a group's files, relative to the data directory. */
    public static String directoryOf(long groupId) {
        return groupId == 0 ? StoredGroups.ROOT : StoredGroups.ROOT + "/" + Long.toUnsignedString(groupId);
    }

    /** Finishes the deletions of groups that a crash has interrupted. */
    public static void finishDeletions(Disk disk, Stores stores, long memberId) throws IOException {
        new StoredGroups(disk, stores, memberId).finishDeletions();
    }

    /**
     * Creates the caller's representation of a group's state on disk.
     *
     * @param <T> the type of that representation
     */
    public interface GroupStateFactory<T> {
        /** Creates the description of one group. {@code Survivor.GroupState} documents the parameters. */
        T createGroupState(
                long groupId,
                EntryId last,
                long term,
                long commitIndex,
                Configuration configuration,
                Standing repairState,
                String corruption);
    }

    /**
     * Returns the state of every group on the disk, without changing it.
     *
     * @throws IOException if the disk fails, or a file other than a log is corrupt
     */
    public static <T> List<T> inspectGroups(Disk disk, GroupStateFactory<T> factory) throws IOException {
        List<T> states = new ArrayList<>();
        for (long groupId : StoredGroups.list(disk)) {
            states.add(inspectGroup(disk, groupId, directoryOf(groupId), factory));
        }
        return states;
    }

    private static <T> T inspectGroup(Disk disk, long groupId, String directory, GroupStateFactory<T> factory)
            throws IOException {
        Recovered found = new LogInspector(disk, directory + "/log").readRecoveredState();
        try (SnapshotStore snapshots = new FileStores().openSnapshots(disk, directory + "/snapshot")) {
            StoredState stored = StoredState.load(disk, directory, found, snapshots);
            Optional<RepairState> storedState = new RepairStateFile(disk, directory).read();
            Damage corruption = found.corruption();
            String problem = corruption != null
                    ? corruption.description()
                    : stored.isLogMissing() && storedState.isEmpty()
                            ? "the log in " + directory + "/log is missing"
                            : "";
            return factory.createGroupState(
                    groupId,
                    stored.last,
                    Math.max(stored.hardState.term(), stored.last.term()),
                    Math.min(stored.hardState.commitIndex(), stored.last.index()),
                    stored.configuration,
                    storedState.orElse(RepairState.INTACT).toWire(),
                    problem);
        }
    }

    /**
     * The state of a group, combined from its log, snapshot and configuration file.
     *
     * @param reset the snapshot's last entry if the log must restart after it, or null if the log matches the snapshot
     */
    private record StoredState(
            EntryId last,
            @Nullable EntryId reset,
            HardState hardState,
            Configuration configuration,
            boolean isLogMissing) {
        static StoredState load(Disk disk, String directory, Recovered found, SnapshotStore snapshots)
                throws IOException {
            @Nullable SnapshotMeta snapshot = RecoveredSnapshot.findOffline(snapshots, found);
            Optional<ConfigurationAt> written =
                    ConfigurationFile.forLogStart(disk, directory).read();
            ConfigurationAt base = written.orElseGet(() -> new ConfigurationAt(EntryId.ZERO, Configuration.empty()));
            boolean logMissing = found.last().index() == 0 && found.hardState().equals(HardState.INITIAL);
            if (snapshot == null || Recovery.logCoversEntry(found, snapshot.lastIncluded())) {
                return new StoredState(
                        found.last(),
                        null,
                        found.hardState(),
                        Recovery.newestConfiguration(base, snapshot, found).configuration(),
                        logMissing);
            }
            return new StoredState(
                    snapshot.lastIncluded(),
                    snapshot.lastIncluded(),
                    found.hardState(),
                    snapshot.configurationIndex() > base.id().index() ? snapshot.configuration() : base.configuration(),
                    false);
        }
    }

    /**
     * Applies an unfinished disaster recovery to all groups, and then marks it as finished. After a crash, the next
     * call completes the work.
     *
     * @param member the data directory's member file, which records whether a recovery is unfinished
     * @return the member file, with the recovery marked as finished
     * @throws IOException if the disk fails, or a log has become corrupt since the recovery began
     */
    public static MemberFile finishDisasterRecovery(Disk disk, Stores stores, MemberFile member) throws IOException {
        if (!member.recoveryPending()) {
            return member;
        }
        for (long groupId : StoredGroups.list(disk)) {
            forceSingleVoter(disk, stores, member, groupId, directoryOf(groupId));
        }
        MemberFile finished = member.withRecoveryFinished();
        finished.write(disk);
        log.warn("disaster recovery finished: {} is now the only voter of all its groups", member);
        return finished;
    }

    private static void forceSingleVoter(Disk disk, Stores stores, MemberFile member, long groupId, String directory)
            throws IOException {
        Stores.LogSettings settings = new Stores.LogSettings(
                SEGMENT_BYTES,
                1, // Only the last entry needs to be cached.
                member.origin().clusterId(),
                groupId,
                member.memberId(),
                member.origin().incarnation());
        try (LogStore entries = stores.openLog(disk, directory + "/log", settings);
                SnapshotStore snapshots = stores.openSnapshots(disk, directory + "/snapshot")) {
            Recovered found = entries.recovered();
            Damage corruption = found.corruption();
            if (corruption != null) {
                throw new IOException(
                        "the recovery of group " + groupId + " cannot be finished: " + corruption.description());
            }
            if (!endsWithForcedConfiguration(found, member.clusterId())) {
                StoredState stored = StoredState.load(disk, directory, found, snapshots);
                entries.append(buildSingleVoterLogWrite(stored, member, newHistoryId(member, groupId)));
                entries.sync();
            }
        }
        new HistoryFiles(disk, directory, groupId, member.memberId()).startNewHistory(newHistoryId(member, groupId));
        // Leave repair mode: any lost votes or acknowledgments were given to members that are now removed.
        new RepairStateFile(disk, directory).delete();
    }

    /** The new incarnation is random, and a recovery that is repeated after a crash has the same. */
    private static long newHistoryId(MemberFile member, long groupId) {
        return HistoryTag.newHistoryId(new SplitMix(member.incarnation() ^ member.clusterId() ^ groupId).nextId());
    }

    private static boolean endsWithForcedConfiguration(Recovered found, long clusterId) {
        List<Entry> tail = found.tail();
        Entry last = tail.isEmpty() ? Entry.noOp() : tail.get(tail.size() - 1);
        return last.kind() == EntryKind.CONFIGURATION && last.source() == clusterId;
    }

    /**
     * Returns a log write that starts a new term and makes this member the only voter. The configuration takes effect
     * as soon as it is in the log (§6).
     */
    private static LogStore.Write buildSingleVoterLogWrite(StoredState stored, MemberFile member, long historyId) {
        long term = Math.max(stored.hardState.term(), stored.last.term()) + 1;
        Configuration before = stored.configuration;
        Member self = before.member(member.memberId()).orElseGet(() -> Member.of(member.memberId(), ""));
        Member soleVoter = new Member(
                self.id(), self.address(), member.incarnation(), Math.max(self.priority(), Member.DEFAULT_PRIORITY));
        SortedSet<Long> ids = new TreeSet<>(List.of(self.id()));
        SortedSet<Long> none = new TreeSet<>();
        Configuration configuration = new Configuration(
                List.of(soleVoter), ids, none, none, none, false, before.leaderLease(), before.sessions(), historyId);
        // The entry's source is the new cluster ID, so that a recovery that is repeated after a crash recognizes it.
        Entry entry = Entry.proposal(
                        EntryKind.CONFIGURATION, member.clusterId(), 1, ByteBuffer.wrap(configuration.encode()))
                .stamp(term, stored.last.index() + 1);
        long commitIndex = stored.reset == null
                ? stored.hardState.commitIndex()
                : Math.max(stored.hardState.commitIndex(), stored.reset.index());
        return new LogStore.Write(
                stored.reset,
                0,
                List.of(entry),
                new HardState(term, member.memberId(), Math.min(commitIndex, stored.last.index())));
    }
}
