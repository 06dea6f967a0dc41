package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses the next leader: one that is not replaying, then by the longest log, the fastest disk and the latest response. */
final class SuccessorSelector {
    private static final Comparator<Progress> BY_READINESS = Comparator.<Progress, Boolean>comparing(
                    progress -> !progress.isReplaying)
            .thenComparingLong(Progress::matchIndex)
            .thenComparing(Comparator.<Progress>comparingLong(progress -> progress.unsyncedNanos)
                    .reversed())
            .thenComparingLong(progress -> progress.ackedSendNanos);

    private SuccessorSelector() {}

    /** Returns the most up-to-date {@code eligible} voter that may lead, or null. Priority breaks ties. */
    static @Nullable Progress selectBest(
            Leadership leadership, Configuration configuration, Predicate<Progress> eligible) {
        return selectBest(
                leadership,
                configuration,
                eligible,
                BY_READINESS.thenComparingInt(progress -> configuration.priority(progress.peer)));
    }

    /** Returns the {@code eligible} voter with the highest priority, or null. The more complete log breaks ties. */
    static @Nullable Progress selectByPriority(
            Leadership leadership, Configuration configuration, Predicate<Progress> eligible) {
        return selectBest(
                leadership,
                configuration,
                eligible,
                Comparator.<Progress>comparingInt(progress -> configuration.priority(progress.peer))
                        .thenComparing(BY_READINESS));
    }

    private static @Nullable Progress selectBest(
            Leadership leadership,
            Configuration configuration,
            Predicate<Progress> eligible,
            Comparator<Progress> order) {
        return leadership.peerProgress().stream()
                .filter(progress -> mayLead(configuration, progress.peer) && eligible.test(progress))
                .max(order)
                .orElse(null);
    }

    /** Returns whether a member is a voter with a priority above 0. In a joint configuration, it must be in C_new. */
    static boolean mayLead(Configuration configuration, long member) {
        return configuration.voters().contains(member) && configuration.priority(member) > 0;
    }
}
