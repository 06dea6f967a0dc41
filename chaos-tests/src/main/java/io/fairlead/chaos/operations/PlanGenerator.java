package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.OperatorPlan.Beginning;
import io.fairlead.chaos.operations.OperatorPlan.Step;
import io.fairlead.chaos.operations.OperatorPlan.Storage;
import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates the plan of a seed. Independent random steps would rarely put a lost disk and a lagging member together, so
 * a plan consists of episodes that do, with random steps in between.
 */
final class PlanGenerator {
    private static final List<Action> NOISE = List.of(
            Action.START,
            Action.START,
            Action.STOP,
            Action.POWER_LOSS,
            Action.CRASH_SOON,
            Action.CRASH_SOON,
            Action.BLACKOUT,
            Action.ISOLATE,
            Action.CUT_LINK,
            Action.HEAL,
            Action.LEAD,
            Action.SNAPSHOT,
            Action.TAKE_IMAGE,
            Action.PAUSE_WRITES,
            Action.RESUME_WRITES);

    private static final List<Action> OUTAGES = List.of(Action.START, Action.STOP, Action.POWER_LOSS, Action.ISOLATE);

    private final long seed;
    private final Randomness random;
    private final Beginning beginning;
    private final Storage storage;
    private final double noise;
    private final int voters;

    /** With five voters, the member that shares the outages of another, so that an episode has the same majorities. */
    private final Map<Long, Long> companions = new HashMap<>();

    private final List<Step> steps = new ArrayList<>();

    PlanGenerator(long seed) {
        this.seed = seed;
        this.random = Randomness.of(seed, "operator plan");
        this.beginning = random.pick(List.of(Beginning.values()));
        this.storage = random.pick(List.of(Storage.values()));
        this.noise = random.pick(List.of(0.0, 0.1, 0.3));
        this.voters = random.chance(0.35) ? 5 : 3;
    }

    OperatorPlan generate() {
        if (random.chance(0.5)) {
            disturbFirstStart();
        }
        for (int left = random.between(1, 3); left > 0; left--) {
            List<Long> members = new ArrayList<>(List.of(1L, 2L, 3L, 4L, 5L).subList(0, voters));
            random.shuffle(members);
            if (voters == 5 && random.chance(0.8)) {
                companions.put(members.get(1), members.get(3));
                companions.put(members.get(2), members.get(4));
            }
            if (random.chance(0.85)) {
                add(Action.SETTLE, 1);
            }
            addEpisode(members.get(0), members.get(1), members.get(2));
            companions.clear();
            add(Action.HEAL, 1);
            members.forEach(member -> addAtOnce(Action.START, member));
            add(Action.RESUME_WRITES, 1);
        }
        return new OperatorPlan(seed, voters, beginning, storage, random.chance(0.8), steps);
    }

    private void addEpisode(long first, long second, long third) {
        switch (random.between(0, 12)) {
            case 0, 1 -> loseOneDisk(first);
            case 2, 3, 4 -> loseDiskWhileAnotherLags(first, second, third);
            case 5 -> forceRecovery(first, second);
            case 6 -> passSnapshotOn(first, second, third);
            case 7 -> {
                add(Action.EXCHANGE_ADDRESSES, first);
                loseOneDisk(second);
            }
            case 8 -> loseOneDisk(1); // The founder's options differ from the others'.
            case 9 -> reuseTerm(first, second, third);
            case 10 -> restartAllWithOneOldDisk(first, second, third);
            case 11 -> add(Action.ROLL_BACK_ALL, first);
            default -> addRandomSteps();
        }
    }

    /** Leaves a member at its first state, or restarts the group before its first write. */
    private void disturbFirstStart() {
        long member = anyMember();
        switch (random.between(0, 4)) {
            case 0 -> {
                addAtOnce(Action.PAUSE_WRITES, member);
                add(Action.SETTLE, member);
                add(Action.BLACKOUT, member);
                add(Action.RESUME_WRITES, member);
            }
            case 1 -> {
                addAtOnce(Action.TAKE_IMAGE, member);
                add(Action.CRASH_SOON, member);
                add(Action.CRASH_SOON, anyMember());
            }
            default -> {
                if (beginning == Beginning.FOUNDER) {
                    rollFounderBack();
                } else {
                    loseDiskWhileOneNeverRan(member);
                }
            }
        }
    }

    private void loseDiskWhileOneNeverRan(long absent) {
        long victim = absent % 3 + 1;
        addAtOnce(Action.STOP, absent);
        add(Action.TAKE_IMAGE, victim);
        addAndWait(Action.SETTLE, absent);
        boolean replants = beginning == Beginning.SEED && random.chance(0.6);
        swapMajority(victim, absent, victim % 3 + 1, replants ? Action.REPLANT : lossOfDisk());
    }

    /** Takes the founder back to when it was alone. */
    private void rollFounderBack() {
        addAtOnce(Action.STOP, 2);
        add(Action.STOP, 3);
        add(Action.TAKE_IMAGE, 1);
        addAtOnce(Action.START, 2);
        addAtOnce(Action.START, 3);
        addAndWait(Action.SETTLE, 1);
        add(Action.ISOLATE, 1);
        add(Action.ROLL_BACK, 1);
        addAndWait(Action.START, 1);
        add(random.chance(0.5) ? Action.SNAPSHOT : Action.BLACKOUT, 2);
        add(Action.HEAL, 1);
    }

    private void loseOneDisk(long member) {
        addAndWait(Action.TAKE_IMAGE, member);
        if (random.chance(0.4)) {
            add(Action.ISOLATE, member);
        }
        add(lossOfDisk(), member);
        if (random.chance(0.3)) {
            addAtOnce(Action.CRASH_SOON, member);
        }
        addAndWait(Action.START, member);
    }

    private void loseDiskWhileAnotherLags(long victim, long lagging, long intact) {
        add(Action.LEAD, random.chance(0.7) ? intact : victim);
        add(Action.TAKE_IMAGE, victim);
        addAndWait(random.chance(0.5) ? Action.STOP : Action.ISOLATE, lagging);
        swapMajority(victim, lagging, intact, lossOfDisk());
    }

    /** Lets a member that has lost data meet one that never had it, while the only intact copy is unreachable. */
    private void swapMajority(long victim, long lagging, long intact, Action loss) {
        add(loss, victim);
        if (random.chance(0.6)) {
            add(Action.START, victim); // It may get proof of its loss, which it must not forget.
            if (random.chance(0.7)) {
                addAtOnce(Action.POWER_LOSS, victim);
            }
        }
        addAtOnce(Action.POWER_LOSS, intact);
        addAtOnce(Action.HEAL, victim);
        addAtOnce(Action.START, victim);
        addAndWait(Action.START, lagging);
    }

    /** Rolls a member back after it has acknowledged writes that another one lacks. All members are down afterwards. */
    private void rollBackDuringOutage(long victim, long lagging, long intact) {
        addAndWait(Action.LEAD, random.chance(0.7) ? lagging : intact);
        add(Action.TAKE_IMAGE, victim);
        addAndWait(Action.STOP, lagging);
        addAtOnce(Action.POWER_LOSS, intact);
        add(Action.ROLL_BACK, victim);
    }

    private void restartAllWithOneOldDisk(long victim, long lagging, long intact) {
        rollBackDuringOutage(victim, lagging, intact);
        addAtOnce(Action.START, intact);
        addAtOnce(Action.START, victim);
        addAndWait(Action.START, lagging);
    }

    /** Lets an outdated majority elect a second leader in a term, and leave that term before the intact member returns. */
    private void reuseTerm(long victim, long lagging, long intact) {
        rollBackDuringOutage(victim, lagging, intact);
        addAtOnce(Action.START, victim);
        addAndWait(Action.START, lagging);
        addAndWait(Action.LEAD, victim);
        addAndWait(Action.LEAD, lagging);
    }

    private void forceRecovery(long survivor, long other) {
        if (random.chance(0.75)) {
            addAndWait(Action.ISOLATE, survivor); // The others' databases get ahead of the survivor's log.
        }
        add(random.chance(0.6) ? Action.RECOVER_WITH_DATABASE : Action.RECOVER, survivor);
        add(Action.HEAL, survivor);
        if (random.chance(0.5)) {
            add(Action.SETTLE, survivor);
            add(Action.OLD_DATABASE, other);
        }
    }

    /** A member installs a snapshot, becomes the leader, and sends its own snapshot before any new command. */
    private void passSnapshotOn(long relay, long last, long source) {
        add(Action.LEAD, source);
        addAndWait(Action.TAKE_IMAGE, last);
        add(Action.PAUSE_WRITES, source);
        add(Action.SNAPSHOT, source);
        add(Action.EMPTY, relay);
        add(Action.START, relay);
        add(Action.SETTLE, relay);
        add(Action.ROLL_BACK, last);
        addAndWait(Action.LEAD, relay);
        add(Action.SNAPSHOT, relay);
        addAndWait(Action.START, last);
    }

    private void addRandomSteps() {
        for (int left = random.between(3, 12); left > 0; left--) {
            long member = anyMember();
            Action action = random.chance(0.3) ? lossOfDisk() : random.pick(List.of(Action.values()));
            add(action, member);
            if (random.chance(0.6)) {
                add(Action.START, member);
            }
        }
    }

    private Action lossOfDisk() {
        if (beginning == Beginning.SEED && random.chance(0.4)) {
            return random.chance(0.7) ? Action.REPLANT : Action.REPLANT_WITH_DATABASE;
        }
        return random.pick(List.of(
                Action.EMPTY,
                Action.EMPTY,
                Action.ROLL_BACK,
                Action.ROLL_BACK,
                Action.LOSE_SEGMENT,
                Action.LOSE_RAFT_FILES));
    }

    private long anyMember() {
        return random.between(1L, (long) voters);
    }

    private void add(Action action, long member) {
        addStep(action, member, random.logUniform(1, 400));
    }

    private void addAndWait(Action action, long member) {
        addStep(action, member, random.between(150L, 1_200L));
    }

    private void addAtOnce(Action action, long member) {
        addWithCompanion(action, member, 0);
    }

    private void addStep(Action action, long member, long pauseMillis) {
        addWithCompanion(action, member, pauseMillis);
        if (random.chance(noise)) {
            add(random.pick(NOISE), anyMember());
        }
    }

    private void addWithCompanion(Action action, long member, long pauseMillis) {
        Long companion = companions.get(member);
        if (companion != null && OUTAGES.contains(action)) {
            steps.add(new Step(steps.size(), action, companion, 0));
        }
        steps.add(new Step(steps.size(), action, member, pauseMillis));
    }
}
