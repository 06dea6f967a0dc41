package io.fairlead.chaos.mutants;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * Checks the seed in a bug's {@code hunt} line. A change of the code can give that seed another course. The test then
 * fails, because passing with a later seed would hide that the search gets longer, until one day it finds nothing.
 */
final class RecordedSeed {
    private RecordedSeed() {}

    /** Fails unless the recorded seed finds the bug. The message names a replacement from the next {@code maxSeeds}. */
    static void assertFinds(Bug bug, int maxSeeds, LongPredicate finds) {
        long recorded = Long.parseLong(bug.profile().orElse("0"));
        long found = LongStream.rangeClosed(recorded, recorded + maxSeeds)
                .filter(finds)
                .findFirst()
                .orElseThrow(() -> new AssertionError("none of " + maxSeeds + " seeds finds " + bug));
        if (found != recorded) {
            throw new AssertionError("seed " + recorded + " does not find " + bug.id() + ": write 'hunt " + found
                    + "' in its .bugs file");
        }
    }
}
