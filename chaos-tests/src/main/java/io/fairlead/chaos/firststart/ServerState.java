package io.fairlead.chaos.firststart;

import io.fairlead.server.bootstrap.entry.DiskState;
import io.fairlead.server.bootstrap.entry.Entry;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import io.fairlead.server.bootstrap.entry.Ids;
import java.util.List;
import java.util.Optional;

/**
 * A state of {@link ServerModel}.
 *
 * @param addresses the current address of each member
 * @param backups the set of members whose backup directory has backups
 * @param mayFork whether a disk has gone back to a state in which it can elect the first leader
 * @param mayConfuseIds whether addresses were exchanged although a member list lacked names
 */
record ServerState(
        List<Disk> disks,
        List<Optional<Run>> runs,
        List<Integer> addresses,
        int backups,
        int faultsLeft,
        boolean mayFork,
        boolean mayConfuseIds) {
    /** The contents of a Raft log. */
    enum Log {
        MISSING,
        EMPTY,
        /** Empty, after a successful roll call. */
        CALLED,
        /** The initial store, before the first election. */
        SEEDED,
        DATA,
        /** Lost, and the member knows it. */
        LOST
    }

    /**
     * An entry of a member list.
     *
     * @param owner the member to which the ID belongs
     * @param name the member whose name is listed; -1 if none is
     */
    record Listed(long id, int address, int owner, int name) {}

    /**
     * A cluster, as one disk knows it.
     *
     * @param history 0 before the first election
     */
    record Cluster(int history, long clusterId, Source contents, List<Listed> members) {
        boolean hasAllNames() {
            return members.stream().allMatch(member -> member.name() >= 0);
        }

        Optional<Listed> member(Ids ids) {
            return members.stream()
                    .filter(member -> ids.clusterId() == clusterId && member.id() == ids.memberId())
                    .findFirst();
        }

        Cluster with(int newHistory, List<Listed> newMembers) {
            return new Cluster(newHistory, clusterId, contents, newMembers);
        }

        Cluster beforeNames(int newHistory) {
            return with(
                    newHistory,
                    members.stream()
                            .map(member -> new Listed(member.id(), member.address(), member.owner(), -1))
                            .toList());
        }
    }

    /**
     * A data directory.
     *
     * @param built an initial store that is not installed yet
     */
    record Disk(
            Optional<Ids> ids,
            Log log,
            Optional<Cluster> cluster,
            boolean hasPeerNames,
            Optional<String> marker,
            Optional<Disk> built) {
        static final Disk EMPTY =
                new Disk(Optional.empty(), Log.MISSING, Optional.empty(), false, Optional.empty(), Optional.empty());

        Disk withIds(Optional<Ids> newIds, Log newLog) {
            return new Disk(newIds, newLog, Optional.empty(), hasPeerNames, marker, built);
        }

        Disk with(Log newLog, Cluster known) {
            boolean hasNames =
                    known.members().stream().filter(each -> each.name() >= 0).count() > 1;
            return new Disk(ids, newLog, Optional.of(known), hasNames, marker, built);
        }

        Disk withFiles(Optional<String> newMarker, Optional<Disk> newBuilt) {
            return new Disk(ids, log, cluster, hasPeerNames, newMarker, newBuilt);
        }

        int history() {
            return cluster.map(Cluster::history).orElse(0);
        }

        /** Whether the disk shows that a cluster has run. */
        boolean showsCluster() {
            return log == Log.DATA || log == Log.LOST || hasPeerNames;
        }

        DiskState asRead() {
            DiskState.Log read = switch (log) {
                case MISSING -> DiskState.Log.MISSING;
                case EMPTY -> hasPeerNames ? DiskState.Log.USED : DiskState.Log.UNUSED;
                case CALLED, SEEDED, DATA, LOST -> DiskState.Log.USED;
            };
            return new DiskState(ids, read, hasPeerNames, ids.isPresent(), marker);
        }
    }

    /**
     * A running process.
     *
     * @param isSearching whether it still queries its peers
     * @param hasSeenBackups whether there were backups when it started
     */
    record Run(Entry entry, boolean isSearching, boolean acceptsData, boolean hasSeenBackups) {}

    Disk disk(int member) {
        return disks.get(member);
    }

    boolean isRunning(int member) {
        return runs.get(member).isPresent();
    }

    ServerState with(int member, Disk disk, Optional<Run> run) {
        return new ServerState(
                Model.with(disks, member, disk),
                Model.with(runs, member, run),
                addresses,
                backups,
                faultsLeft,
                mayFork,
                mayConfuseIds);
    }

    ServerState stopped(int member, Disk disk) {
        return with(member, disk, Optional.empty());
    }

    ServerState withBackups(int members) {
        return new ServerState(disks, runs, addresses, backups | members, faultsLeft, mayFork, mayConfuseIds);
    }

    ServerState afterFault(List<Integer> newAddresses, boolean forks, boolean confusesIds) {
        return new ServerState(
                disks, runs, newAddresses, backups, faultsLeft - 1, mayFork || forks, mayConfuseIds || confusesIds);
    }
}
