package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.LedgerMachine.Contents;
import io.fairlead.chaos.operations.LossTracker.Damage;
import io.fairlead.chaos.operations.OperatedMember.Run;
import io.fairlead.chaos.operations.OperatorPlan.Beginning;
import io.fairlead.chaos.operations.OperatorPlan.Step;
import io.fairlead.chaos.operations.OperatorPlan.Storage;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.Membership;
import io.fairlead.raft.message.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates the group, and carries out the steps of a plan. A step that does not apply to the group is skipped. */
final class Operator {
    private static final long SETTLE_MILLIS = 2_500;

    private record Image(SimDisk.Image files, Contents database, LossTracker.Traits traits) {}

    private final OperatedCluster cluster;
    private final Clients clients;
    private final Randomness random;
    private final Contents emptyDatabase;
    private final Contents backup;
    private final boolean addsByJoining;
    private final Map<Long, Image> images = new HashMap<>();
    private final Map<Long, Contents> oldDatabases = new HashMap<>();
    private @Nullable ClusterSeed seed;

    /** The member that has begun alone, until the others are voters. */
    private @Nullable OperatedMember growing;

    /** Whether a member has lost data during its join. That is then refused, and the operator must add it. */
    private boolean hasBrokenJoin;

    Operator(OperatedCluster cluster, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.random = cluster.random("operator");
        this.emptyDatabase = new Contents(cluster.emptyState, 0, 0);
        // A checkpoint of a database has the index and the history ID of the group that it came from.
        boolean isCheckpoint = random.chance(0.6);
        this.backup = new Contents(
                cluster.emptyState.after(-1),
                isCheckpoint ? random.logUniform(2, 500) : 1,
                isCheckpoint ? random.next() : 0);
        this.addsByJoining = random.chance(0.5);
    }

    /** Sets the members' options, and starts them. */
    void createGroup() throws IOException {
        if (cluster.plan.beginning() == Beginning.FOUNDER) {
            OperatedMember founder = cluster.member(1);
            founder.initial = Membership.of(Member.of(founder.id, founder.address));
            growFrom(founder);
        } else {
            cluster.members.forEach(member -> member.initial = cluster.allVoters());
        }
        if (cluster.plan.beginning() == Beginning.SEED) {
            seed = new ClusterSeed(
                    cluster.clusterId, cluster.clusterId, cluster.allVoters().voters(), OperatedCluster.GROUP);
            cluster.checker.beginHistory(backup.state());
            for (OperatedMember member : cluster.members) {
                plant(member);
            }
        }
        cluster.members.forEach(OperatedMember::start);
        addVoters();
    }

    private void plant(OperatedMember member) throws IOException {
        Objects.requireNonNull(seed).initialize(member.mountOffline(), member.id, random.next(), backup);
        member.disk.crash(); // A planted directory must be durable.
    }

    private void growFrom(OperatedMember founder) {
        cluster.losses.beginHistory(founder.id);
        founder.joins = false;
        for (OperatedMember other : cluster.others(founder)) {
            other.initial = Membership.of();
            other.joins = addsByJoining;
        }
        growing = founder;
        hasBrokenJoin = false;
    }

    /** Requests the full membership, again and again until the founder has it. */
    private void addVoters() {
        cluster.after(150, this::addVoters);
        if (growing != null && cluster.members.stream().anyMatch(OperatedMember::isFullVoter)) {
            growing = null;
        }
        Run run = growing == null || (addsByJoining && !hasBrokenJoin) ? null : growing.run();
        if (run != null && cluster.members.stream().allMatch(OperatedMember::isUp)) {
            var unused = run.group().changeMembership(cluster.allVoters(), -1);
        }
    }

    void perform(Step step) throws IOException {
        OperatedMember member = cluster.member(step.member());
        cluster.trace.recordEvent(0, "STEP", step);
        switch (step.action()) {
            case START -> member.start();
            case STOP -> member.stop(false);
            case POWER_LOSS -> member.stop(true);
            case CRASH_SOON -> member.crashSoon();
            case BLACKOUT -> restart(cluster.members);
            case ISOLATE -> cluster.others(member).forEach(other -> cutLink(member, other));
            case CUT_LINK -> cutLink(member, cluster.next(member));
            case HEAL -> cluster.heal();
            case ROLL_BACK_ALL -> rollBackAll();
            case LEAD ->
                ifRunning(member, run -> {
                    var unused = run.group().transferLeadership(member.id);
                });
            case SNAPSHOT ->
                ifRunning(member, run -> {
                    var unused = run.group().takeSnapshot();
                });
            case PAUSE_WRITES -> clients.setWriting(false);
            case RESUME_WRITES -> clients.setWriting(true);
            case SETTLE -> cluster.runUntil(SETTLE_MILLIS, this::hasSettled);
            case TAKE_IMAGE -> images.put(member.id, takeImage(member));
            case EXCHANGE_ADDRESSES -> exchangeAddresses(member, cluster.next(member));
            case RECOVER, RECOVER_WITH_DATABASE -> forceRecovery(member, step.action());
            default -> damageDisk(member, step.action());
        }
        cluster.runUntil(step.pauseMillis(), () -> false);
    }

    private Image takeImage(OperatedMember member) {
        return new Image(member.disk.takeImage(), member.database, cluster.losses.traitsOf(member));
    }

    private void restoreImage(OperatedMember member) {
        Image image = Objects.requireNonNull(images.get(member.id));
        member.disk.restoreImage(image.files());
        member.database = image.database();
        cluster.losses.onImageRestored(member, image.traits());
    }

    /** Follows the manual for restoring all volumes. Every write that any image has applied must survive. */
    private void rollBackAll() {
        if (cluster.losses.damage() != Damage.NONE
                || !cluster.members.stream()
                        .allMatch(member -> member.isFullVoter()
                                && cluster.losses.isIntact(member)
                                && cluster.isConnected(member))) {
            cluster.trace.recordEvent(0, "the step is skipped", null);
            return;
        }
        cluster.count(Action.ROLL_BACK_ALL.name());
        cluster.members.forEach(OperatedMember::cancelCrash);
        List<OperatedMember> order = new ArrayList<>(cluster.members);
        random.shuffle(order);
        State newest = cluster.emptyState;
        for (OperatedMember member : order) {
            images.put(member.id, takeImage(member));
            State saved = cluster.checker.newestOnDisk(member);
            newest = saved.includes(newest) ? saved : newest;
            cluster.runUntil(random.logUniform(10, 300), () -> false);
        }
        order.forEach(member -> member.stop(true));
        cluster.runUntil(OperatedCluster.ELECTION_MILLIS, () -> false);
        cluster.losses.beginHistory(0);
        cluster.checker.beginHistory(newest);
        order.forEach(this::restoreImage);
        order.forEach(cluster.checker::onDiskReplaced);
        images.clear();
        order.forEach(OperatedMember::start);
        cluster.runUntil(SETTLE_MILLIS, this::hasSettled);
    }

    private static void ifRunning(OperatedMember member, Consumer<Run> request) {
        Run run = member.run();
        if (run != null) {
            request.accept(run);
        }
    }

    private boolean hasSettled() {
        return cluster.members.stream().allMatch(member -> {
            Run run = member.run();
            return run == null
                    || (member.isFullVoter()
                            && run.server().leader() != 0
                            && run.machine().state().includes(cluster.checker.newestAcknowledged())
                            && cluster.losses.isIntact(member));
        });
    }

    private void cutLink(OperatedMember one, OperatedMember other) {
        cluster.network.linkFaults(one.id, other.id).blocked = true;
        cluster.network.linkFaults(other.id, one.id).blocked = true;
    }

    private static void restart(List<OperatedMember> members) {
        List<OperatedMember> running =
                members.stream().filter(OperatedMember::isUp).toList();
        running.forEach(member -> member.stop(true));
        running.forEach(OperatedMember::start);
    }

    private void exchangeAddresses(OperatedMember one, OperatedMember other) {
        String address = one.address;
        one.address = other.address;
        other.address = address;
        cluster.count(Action.EXCHANGE_ADDRESSES.name());
        restart(List.of(one, other));
    }

    /** Follows the manual for members that have moved: restarts all of them with the new addresses. */
    void announceAddresses() {
        if (cluster.counts.containsKey(Action.EXCHANGE_ADDRESSES.name())) {
            cluster.newAddresses = cluster.allVoters();
            restart(cluster.members);
        }
    }

    private boolean appliesTo(OperatedMember member, Action fault) {
        return switch (fault) {
            case ROLL_BACK -> images.containsKey(member.id);
            case LOSE_SEGMENT -> newestSegment(member) != null;
            case REPLANT, REPLANT_WITH_DATABASE -> seed != null;
            case OLD_DATABASE -> oldDatabases.containsKey(member.id);
            default -> true;
        };
    }

    private void damageDisk(OperatedMember member, Action fault) throws IOException {
        if (!appliesTo(member, fault) || (cluster.plan.sparesQuorum() && !cluster.losses.canSpare(member))) {
            cluster.trace.recordEvent(0, "the step is skipped", null);
            return;
        }
        member.stop(true);
        cluster.count(fault.name());
        if (member.joins && growing != null) {
            hasBrokenJoin = true;
            cluster.members.forEach(each -> each.joins = false);
        }
        cluster.losses.onFault(member, fault, clients.lastWrite());
        switch (fault) {
            case ROLL_BACK -> restoreImage(member);
            case LOSE_SEGMENT -> {
                member.disk.crash(); // Or a later power loss could bring the file back.
                String segment = newestSegment(member);
                if (segment != null) {
                    member.disk.loseFile(segment);
                }
            }
            case OLD_DATABASE -> {
                member.database = Objects.requireNonNull(oldDatabases.get(member.id));
                cluster.losses.allowStop(member);
            }
            case LOSE_RAFT_FILES -> {
                member.disk.wipe();
                if (member.database.index() > 0 && !canProveDatabase(member)) {
                    cluster.losses.allowStop(member);
                }
            }
            case REPLANT_WITH_DATABASE -> {
                member.disk.wipe();
                plant(member);
            }
            case REPLANT -> {
                empty(member);
                plant(member);
            }
            default -> empty(member);
        }
    }

    /** Returns whether a leader can confirm that the member's database belongs to the group. */
    private boolean canProveDatabase(OperatedMember member) {
        return cluster.plan.storage() == Storage.DATABASE_WITH_ID
                && member.initial.voters().size() != 1
                && member.database.historyId() != 0
                && member.database.historyId() == cluster.losses.historyId();
    }

    private static @Nullable String newestSegment(OperatedMember member) {
        return member.disk.fileSizesByPath().keySet().stream()
                .filter(path -> path.endsWith(".log"))
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    private void empty(OperatedMember member) {
        member.disk.wipe();
        member.database = emptyDatabase;
    }

    /** Follows the manual for a member that has stopped: it gets an empty disk, and no longer founds a group. */
    void replace(OperatedMember member) {
        cluster.trace.recordEvent(member.id, "is replaced", null);
        member.stop(false);
        cluster.losses.onFault(member, Action.EMPTY, clients.lastWrite());
        empty(member);
        member.initial = Membership.of();
        member.start();
    }

    private void forceRecovery(OperatedMember survivor, Action action) throws IOException {
        if (!survivor.isFullVoter()
                || !cluster.losses.isIntact(survivor)
                || cluster.losses.damage().compareTo(Damage.SECOND_HISTORY) >= 0) {
            cluster.trace.recordEvent(0, "the step is skipped", null);
            return;
        }
        cluster.count(action.name());
        recoverFrom(survivor, action);
    }

    /** Follows the manual for a forced recovery. */
    void recoverFrom(OperatedMember survivor, Action action) throws IOException {
        cluster.members.forEach(member -> member.stop(true));
        try (DisasterRecovery recovery = DisasterRecovery.open(survivor.mountOffline())) {
            cluster.clusterId = recovery.forceNewCluster(random::next);
        }
        seed = null;
        images.clear(); // DisasterSimulation checks that the directories of the old cluster stay out.
        cluster.checker.beginHistory(
                cluster.losses.damage() == Damage.SAME_HISTORY_FORKED
                        ? cluster.checker.forgetUncommitted(survivor)
                        : cluster.checker.newestOnDisk(survivor));
        for (OperatedMember other : cluster.others(survivor)) {
            // The database of a rolled-back founder has the group's old ID with other writes, which no ID can show.
            if (cluster.plan.storage() == Storage.DATABASE_WITH_ID
                    && other.database.index() > 0
                    && other.database.historyId() != 0
                    && cluster.losses.mustBeInHistory(other)) {
                oldDatabases.put(other.id, other.database);
            }
        }
        growFrom(survivor);
        for (OperatedMember other : cluster.others(survivor)) {
            Contents old = other.database;
            empty(other);
            cluster.checker.onDiskReplaced(other);
            if (action == Action.RECOVER_WITH_DATABASE && other.id == cluster.next(survivor).id && old.index() > 0) {
                other.database = old;
                cluster.losses.onOldDatabaseKept(other);
            }
        }
        if (cluster.counts.containsKey(Action.EXCHANGE_ADDRESSES.name())) {
            cluster.newAddresses = cluster.allVoters();
        }
        cluster.members.forEach(OperatedMember::start);
    }
}
