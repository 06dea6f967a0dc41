package io.fairlead.chaos.real;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/** A procedure from the operations manual, such as a backup or an upgrade, which {@link Operator} carries out. */
enum Step {
    START,
    START_LEVEL_1,
    START_LEVEL_2,
    START_LEVEL_3,
    START_LAST_RELEASE,
    UPGRADE,
    /** The old release restores the members one by one before the upgrade, so that their stores differ. */
    UPGRADE_DIVERGED,
    /** Upgrades a cluster with diverged stores after the old release has raised the CORRUPT alarm. */
    UPGRADE_WITH_ALARM,
    BACKUP,
    BACKUP_OF_WIPED_MEMBER,
    STALLED_BACKUP,
    RESTORE,
    RESTORE_OLDEST,
    RESTORE_REVISION,
    RESTORE_ALL,
    RESTORE_EACH,
    RESTORE_WITH_MEMBER_MISSING,
    ADD,
    REMOVE,
    REPLACE,
    LOSE_DISK,
    FORCE_WITH_TOOL,
    FORCE_WITH_FLAG;

    /** Together, these have every step. */
    static final List<List<Step>> FIXED_SEQUENCES = List.of(
            List.of(START_LAST_RELEASE, BACKUP, UPGRADE, REPLACE, RESTORE_OLDEST),
            List.of(START, BACKUP_OF_WIPED_MEMBER, STALLED_BACKUP, RESTORE, RESTORE_REVISION),
            List.of(START_LEVEL_3, UPGRADE, ADD, REMOVE, LOSE_DISK, FORCE_WITH_TOOL),
            List.of(START_LEVEL_2, UPGRADE_DIVERGED, RESTORE_EACH),
            List.of(START_LEVEL_2, UPGRADE_WITH_ALARM, RESTORE_WITH_MEMBER_MISSING),
            List.of(START_LEVEL_1, UPGRADE, RESTORE_ALL, FORCE_WITH_FLAG));

    private static final int LENGTH = 4;

    /**
     * Generates the steps for a seed. The initial steps rotate with the seed, so that any 15 consecutive seeds cover
     * every step.
     */
    static List<Step> sequenceForSeed(long seed) {
        List<Step> steps = new ArrayList<>(
                switch (Math.floorMod(seed, 8)) {
                    case 2 -> List.of(START_LEVEL_2, UPGRADE);
                    case 4 -> List.of(START_LEVEL_1, UPGRADE);
                    case 6 -> List.of(START_LEVEL_2, UPGRADE_DIVERGED);
                    case 0 -> List.of(START_LEVEL_2, UPGRADE_WITH_ALARM);
                    case 3 -> List.of(START_LEVEL_3, UPGRADE);
                    case 5 -> List.of(START_LAST_RELEASE, UPGRADE);
                    default -> List.of(START);
                });
        List<Step> choices = List.copyOf(EnumSet.range(BACKUP, FORCE_WITH_FLAG));
        steps.add(choices.get(Math.floorMod(seed, choices.size())));
        SplittableRandom random = new SplittableRandom(seed);
        while (steps.size() <= Integer.getInteger("procedures.length", LENGTH)) {
            steps.add(choices.get(random.nextInt(choices.size())));
        }
        if (steps.contains(RESTORE_OLDEST)) {
            steps.add(1, BACKUP); // Back up before any upgrade, so that the old release writes the file.
        }
        return steps;
    }
}
