package io.fairlead.chaos.disaster;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.faults.Nemesis;
import io.fairlead.chaos.invariant.ClusterLog;
import io.fairlead.chaos.invariant.DurableImage;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RecoveryPlan;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.Survivor.GroupState;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.runtime.OfflineGroups;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.storage.LogInspector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one disaster recovery. A cluster runs under faults, then all its machines crash and the operator declares a
 * majority lost. One survivor forms a cluster with a new ID. New members join it, and any number of old members restart
 * with their data. The invariants are checked separately for both clusters.
 *
 * <p>An acknowledged write may be lost only if it is not in the survivor's log and the tool has warned of it. The
 * chosen survivor must have every committed entry that another survivor has.
 *
 * <p><b>Threads:</b> one.
 */
public final class DisasterSimulation {
    private static final long MILLIS = 1_000_000;
    private static final long LABEL = 14;
    private static final long FIRST_VALUE_AFTER_RECOVERY = 1L << 40;
    private static final Set<FaultKind> KINDS = EnumSet.of(
            FaultKind.NET_DELAY,
            FaultKind.NET_LOSS,
            FaultKind.NET_OLD_TERM,
            FaultKind.PART_ISOLATE,
            FaultKind.PART_SPLIT,
            FaultKind.PROC_CRASH,
            FaultKind.PROC_TRIGGER,
            FaultKind.DISK_CRASH,
            FaultKind.DISK_SLOW,
            FaultKind.CONFIG_CHANGE,
            FaultKind.CONFIG_TRANSFER,
            FaultKind.SNAPSHOT);

    private final Scenario scenario;
    private final SimCluster<Long> cluster;
    private final Randomness random;
    private final Nemesis nemesis;
    private final long timeout;
    private final TreeSet<Long> newClusterMembers = new TreeSet<>();
    private boolean recovered;
    private long lost;
    private long returned;
    private long acknowledged;

    /**
     * The result of a disaster simulation.
     *
     * @param failure a description of the violation; empty if the run passed
     * @param recovered whether the cluster was recovered from a survivor
     * @param lost the number of acknowledged writes that were legitimately lost
     * @param returned the number of old members that restarted
     * @param acknowledged the number of writes that the new cluster acknowledged
     */
    public record Outcome(String failure, boolean recovered, long lost, long returned, long acknowledged) {}

    private DisasterSimulation(long seed, boolean echo) {
        this.scenario = Scenario.of(seed, new Scenario.Limits(3, 5, KINDS));
        this.random = Randomness.of(seed, "disaster");
        this.cluster = new SimCluster<>(
                seed,
                scenario.config(),
                scenario.voters(),
                scenario.spares() + 2,
                scenario.maxDrift(),
                member -> new JournalMachine());
        cluster.trace().setEcho(echo);
        this.nemesis = new Nemesis(cluster);
        this.timeout = 100 * scenario.config().electionTimeout().toNanos() + 10_000 * MILLIS;
    }

    /**
     * Runs the disaster simulation of a seed. In addition to Raft's invariants, it reports these failures: D1, the tool
     * rejects every survivor; D2, avoidable data loss; D3, an old member enters the new cluster; D4, the new cluster
     * makes no progress; D5, data loss of which the tool did not warn.
     */
    public static Outcome run(long seed, boolean echo) {
        DisasterSimulation simulation = new DisasterSimulation(seed, echo);
        try {
            simulation.run();
        } catch (AssertionError violation) {
            simulation.cluster.reportFailure(violation);
        } catch (IOException e) {
            simulation.cluster.reportFailure(new AssertionError("D4 the recovered cluster makes no progress: " + e, e));
        }
        return simulation.outcome();
    }

    private Outcome outcome() {
        String failure = cluster.failure()
                .map(cause -> cause.getMessage() + "\nseed " + scenario.seed() + "\n" + cluster.status())
                .orElse("");
        return new Outcome(failure, recovered, lost, returned, acknowledged);
    }

    private void run() throws IOException {
        cluster.startAll();
        nemesis.scheduleFaults(scenario.plan());
        JournalClients clients = new JournalClients(cluster, SimCluster.CLUSTER, 1);
        if (!cluster.runUntil(scenario.faultyTime())) {
            return;
        }
        nemesis.endFaults();
        SimMember<Long> isolatedLeader = maybeIsolateLeader();
        cluster.members().values().forEach(member -> member.crash("a disaster"));
        clients.stop();
        List<SimMember<Long>> survivors = chooseSurvivors(isolatedLeader);
        if (survivors.isEmpty()) {
            return; // The configuration has too few voters for a minority to survive.
        }
        RecoveryOperator operator = new RecoveryOperator(cluster);
        Optional<RecoveryOperator.RecoveryResult> done = operator.recover(survivors);
        if (done.isPresent()) {
            runRecoveredCluster(done.get(), clients, survivors);
        } else if (operator.objections().stream()
                .noneMatch(element -> element.contains("are a majority in every group"))) {
            reportLivenessFailure("D1 the tool objects to every survivor: " + operator.objections());
        }
    }

    /**
     * In half of the runs, isolates the leader for a while, so that its log diverges from the entries that the others
     * commit. Returns the isolated leader, or null.
     */
    private @Nullable SimMember<Long> maybeIsolateLeader() {
        SimMember<Long> leader = cluster.leader().orElse(null);
        if (leader == null || random.chance(0.5)) {
            return null;
        }
        setIsolated(leader, true);
        cluster.runUntil(cluster.scheduler().now() + random.between(500L, 3_000L) * MILLIS);
        setIsolated(leader, false);
        return leader;
    }

    private void setIsolated(SimMember<Long> member, boolean isolated) {
        for (Long other : cluster.members().keySet()) {
            cluster.network().linkFaults(member.id(), other).blocked = isolated;
            cluster.network().linkFaults(other, member.id()).blocked = isolated;
        }
    }

    /**
     * Chooses the survivors: a random minority of the voters in the members' configurations. The other voters are
     * declared lost.
     */
    private List<SimMember<Long>> chooseSurvivors(@Nullable SimMember<Long> likely) throws IOException {
        List<SimMember<Long>> all = new ArrayList<>();
        TreeSet<Long> voters = new TreeSet<>();
        for (SimMember<Long> member : cluster.members().values()) {
            if (member.disk().fileSizesByPath().containsKey("member")) {
                Survivor report = Survivor.read(mountDiskWithoutFaults(member));
                Optional<GroupState> group = report.group(SimCluster.GROUP);
                if (group.isPresent() && group.get().configuration().isVoter(member.id())) {
                    all.add(member);
                    voters.addAll(group.get().configuration().voters());
                    voters.addAll(group.get().configuration().outgoingVoters());
                }
            }
        }
        random.shuffle(all);
        if (likely != null && random.chance(0.7) && all.remove(likely)) {
            all.add(0, likely);
        }
        int most = (voters.size() - 1) / 2;
        return most == 0 || all.isEmpty()
                ? List.of()
                : List.copyOf(all.subList(0, Math.min(all.size(), (int) random.between(1L, most))));
    }

    // Running the recovered cluster

    private void runRecoveredCluster(
            RecoveryOperator.RecoveryResult done, JournalClients before, List<SimMember<Long>> survivors)
            throws IOException {
        recovered = true;
        SimMember<Long> base = done.base();
        long clusterId = done.clusterId();
        GroupState survivorState = done.before().group(SimCluster.GROUP).orElseThrow();
        DurableImage log = base.durableState().copy();
        checkSurvivorChoice(survivorState, base, survivors);
        JournalClients clients = restartInNewCluster(base, clusterId);
        if (cluster.failure().isPresent() || !simulateUntil(() -> isReadyLeader(base))) {
            reportLivenessFailure("D4 the recovered cluster makes no progress: the survivor does not become leader");
            return;
        }
        newClusterMembers.add(base.id());
        List<SimMember<Long>> old = cluster.members().values().stream()
                .filter(member ->
                        member != base && member.disk().fileSizesByPath().containsKey("member"))
                .toList();
        for (SimMember<Long> member : old) {
            runAfterRandomDelay(() -> restartOldMember(member, clusterId));
        }
        if (!simulateUntil(() -> true) || !addNewMembers(base, clusterId)) {
            return;
        }
        cluster.runUntil(cluster.scheduler().now() + 8_000 * MILLIS);
        if (random.chance(0.5)) {
            base.crash("to test a restart after recovery");
            base.start();
        }
        cluster.runUntil(cluster.scheduler().now() + 4_000 * MILLIS);
        clients.stop();
        if (!simulateUntil(() -> haveMembersConverged(clusterId))) {
            reportLivenessFailure("D4 the recovered cluster makes no progress: its members do not converge");
            return;
        }
        acknowledged = clients.acknowledgedWrites().size();
        checkRecoveredData(done.plan(), log, before, clients, appliedValuesOf(base));
    }

    /** Restarts the survivor under the new cluster ID, and returns clients for that cluster. */
    private JournalClients restartInNewCluster(SimMember<Long> base, long clusterId) throws IOException {
        LogStore.Recovered log = new LogInspector(
                        mountDiskWithoutFaults(base), OfflineGroups.directoryOf(SimCluster.GROUP) + "/log")
                .readRecoveredState();
        base.configureToJoin(clusterId);
        base.onDiskModified();
        cluster.addRecoveredCluster(clusterId, log.beforeFirst(), log.last().index());
        base.start();
        return new JournalClients(cluster, clusterId, FIRST_VALUE_AFTER_RECOVERY);
    }

    private static Disk mountDiskWithoutFaults(SimMember<Long> member) {
        return member.disk().mount((operation, path, bytes) -> {});
    }

    private boolean isReadyLeader(SimMember<Long> member) {
        RaftServer server = member.server();
        return server != null && member.isLeader() && server.isLeaderReady();
    }

    private void runAfterRandomDelay(Runnable action) {
        cluster.scheduler().scheduleAfter(random.below(9_000) * MILLIS, LABEL, action);
    }

    /**
     * Checks that an old member cannot start in the new cluster with its old data, and then restarts it in the old
     * cluster.
     */
    private void restartOldMember(SimMember<Long> member, long clusterId) {
        if (random.chance(0.3) || member.isUp()) {
            return; // Some old members never restart.
        }
        member.configureToJoin(clusterId);
        if (member.startExpectingRejection()) {
            cluster.reportFailure(new AssertionError("D3 an old member entered the recovered cluster: " + member));
        }
        member.configureToJoin(SimCluster.CLUSTER);
        member.start();
        returned++;
    }

    /** Adds up to two members with empty disks to the recovered cluster. Returns false if that fails. */
    private boolean addNewMembers(SimMember<Long> base, long clusterId) {
        List<Member> voters = new ArrayList<>();
        voters.add(SimCluster.memberOf(base.id()));
        for (SimMember<Long> member : cluster.members().values()) {
            if (voters.size() < 3 && !member.disk().fileSizesByPath().containsKey("member")) {
                voters.add(SimCluster.memberOf(member.id()));
                newClusterMembers.add(member.id());
                member.configureToJoin(clusterId);
                member.start();
            }
        }
        boolean[] done = {voters.size() == 1};
        boolean[] inFlight = {false};
        boolean joined = simulateUntil(() -> {
            RaftGroup<Long> group = base.group();
            if (!done[0] && !inFlight[0] && group != null) {
                inFlight[0] = true;
                group.changeMembership(new Membership(voters, List.of()), -1)
                        .handle((configuration, failure) -> {
                            done[0] = failure == null;
                            inFlight[0] = false;
                            return done[0];
                        })
                        .toCompletableFuture()
                        .isDone();
            }
            return done[0];
        });
        if (!joined) {
            reportLivenessFailure("D4 the recovered cluster makes no progress: new members cannot join");
        }
        return joined;
    }

    private void reportLivenessFailure(String description) {
        if (cluster.failure().isEmpty()) {
            cluster.reportFailure(new AssertionError(description));
        }
    }

    private interface Condition {
        boolean holds();
    }

    private boolean simulateUntil(Condition condition) {
        long end = cluster.scheduler().now() + timeout;
        while (cluster.scheduler().now() < end) {
            if (!cluster.runUntil(cluster.scheduler().now() + 20 * MILLIS)) {
                return false;
            }
            checkNoOldMemberIsVoter();
            if (condition.holds()) {
                return true;
            }
        }
        return false;
    }

    private boolean haveMembersConverged(long clusterId) {
        SortedMap<Long, Long> expected = null;
        for (Long id : newClusterMembers) {
            SimMember<Long> member = cluster.member(id);
            RaftServer server = member.server();
            if (member.clusterId() != clusterId || server == null || server.appliedIndex() < server.lastIndex()) {
                return false;
            }
            SortedMap<Long, Long> numbers = appliedValuesOf(member);
            if (expected != null && !expected.equals(numbers)) {
                return false;
            }
            expected = numbers;
        }
        return true;
    }

    private static SortedMap<Long, Long> appliedValuesOf(SimMember<Long> member) {
        return member.machine() instanceof JournalMachine journal ? journal.appliedValues() : new java.util.TreeMap<>();
    }

    // Safety checks

    /** Checks that the new cluster has no voters other than the survivor and the members added after recovery. */
    private void checkNoOldMemberIsVoter() {
        for (Long id : newClusterMembers) {
            RaftServer server = cluster.member(id).server();
            if (server != null
                    && server.leader() != 0
                    && !newClusterMembers.containsAll(server.configuration().voters())) {
                cluster.reportFailure(new AssertionError("D3 an old member entered the recovered cluster: "
                        + cluster.member(id).statusLine()));
            }
        }
    }

    /** Checks that the chosen survivor has every committed entry that any other survivor has. */
    private void checkSurvivorChoice(GroupState survivorState, SimMember<Long> base, List<SimMember<Long>> survivors) {
        ClusterLog logs = cluster.invariants().clusterLog();
        for (SimMember<Long> other : survivors) {
            for (long index = 1; index <= logs.commitIndex(); index++) {
                EntryId committed = logs.committedEntryIdAt(index);
                if (other.durableState().containsEntry(committed)
                        && !base.durableState().containsEntry(committed)) {
                    throw new AssertionError("D2 avoidable data loss: entry " + committed + ", which survivor "
                            + other.id() + " had; the chosen survivor's log ends with " + survivorState.last());
                }
            }
        }
    }

    /** Returns the log index after which, according to the recovery tool's warning, entries may be lost. */
    private static long parseIndexFromDataLossWarning(RecoveryPlan plan) {
        Pattern sentence = Pattern.compile("entries that other members committed after entry (\\d+) .*lost");
        return plan.consequences().stream()
                .map(sentence::matcher)
                .filter(Matcher::find)
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private void checkRecoveredData(
            RecoveryPlan plan,
            DurableImage log,
            JournalClients before,
            JournalClients clients,
            SortedMap<Long, Long> numbers) {
        ClusterLog logs = cluster.invariants().clusterLog();
        GroupState survivorState = plan.base().group(SimCluster.GROUP).orElseThrow();
        long announced = parseIndexFromDataLossWarning(plan);
        before.acknowledgedWrites().forEach((index, number) -> {
            boolean mayBeLost =
                    index > survivorState.commitIndex() && !log.containsEntry(logs.committedEntryIdAt(index));
            boolean isLost = !number.equals(numbers.get(index));
            lost += isLost ? 1 : 0;
            if (isLost && index <= announced) {
                throw new AssertionError("D5 the tool did not warn of data loss: the write at " + index
                        + " is lost, but the warnings were " + plan.consequences());
            }
            if (isLost && !mayBeLost) {
                throw new AssertionError(
                        "D2 avoidable data loss: the write at " + index + "; the survivor knew of commits up to "
                                + survivorState.commitIndex() + " and had " + survivorState.last());
            }
        });
        clients.acknowledgedWrites().forEach((index, number) -> {
            if (!number.equals(numbers.get(index))) {
                throw new AssertionError(
                        "D2 avoidable data loss: the write at " + index + ", acknowledged by the new cluster");
            }
        });
        if (new TreeSet<>(numbers.values()).size() < numbers.size()) {
            throw new AssertionError("D2 a number was written twice");
        }
        numbers.forEach((index, number) -> {
            boolean known = index <= survivorState.last().index()
                    ? before.mayHaveWritten(number)
                    : clients.mayHaveWritten(number);
            if (!known) {
                throw new AssertionError("D3 an old member entered the recovered cluster: entry " + index
                        + " of the new cluster was written in the other one");
            }
        });
    }
}
