package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import java.util.ArrayList;
import java.util.List;

/** The configurations in the log. The newest one is active as soon as it is appended, committed or not (§6). */
final class ConfigurationHistory {
    private final List<ConfigurationAt> history = new ArrayList<>();

    ConfigurationHistory(List<ConfigurationAt> restored) {
        Invariant.check(!restored.isEmpty(), "there must be at least one configuration, which may be empty");
        history.addAll(restored);
    }

    ConfigurationAt activeConfiguration() {
        return history.get(history.size() - 1);
    }

    /** Returns the configuration that was active at {@code index}. */
    ConfigurationAt activeAt(long index) {
        int i = history.size() - 1;
        while (i > 0 && history.get(i).id().index() > index) {
            i--;
        }
        return history.get(i);
    }

    /** Returns whether a member is a voter in any retained configuration up to {@code index}. */
    boolean wasVoter(long member, long index) {
        return history.stream()
                .anyMatch(each ->
                        each.id().index() <= index && each.configuration().isVoter(member));
    }

    /** Returns whether a member is a voter in any retained configuration after {@code index}. */
    boolean wasVoterAfter(long member, long index) {
        return history.stream()
                .anyMatch(each ->
                        each.id().index() > index && each.configuration().isVoter(member));
    }

    /** Returns the log index since which leases have been continuously enabled. Valid only while they are enabled. */
    long leasesEnabledSinceIndex() {
        int i = history.size() - 1;
        while (i > 0 && history.get(i - 1).configuration().leaderLease()) {
            i--;
        }
        return history.get(i).id().index();
    }

    /** Returns the index of the first retained configuration with the active history ID; 0 if that is the oldest. */
    long historyStartIndex() {
        long historyId = activeConfiguration().configuration().historyId();
        int i = history.size() - 1;
        while (i > 0 && history.get(i - 1).configuration().historyId() == historyId) {
            i--;
        }
        return i == 0 ? 0 : history.get(i).id().index();
    }

    void append(EntryId id, Configuration configuration) {
        Invariant.checkAtMost(
                "configuration index", activeConfiguration().id().index(), "next configuration index", id.index());
        history.add(new ConfigurationAt(id, configuration));
    }

    /** Removes the configurations at or after {@code index}, and returns whether there were any. */
    boolean truncateFrom(long index) {
        boolean changed = false;
        while (history.size() > 1 && activeConfiguration().id().index() >= index) {
            history.remove(history.size() - 1);
            changed = true;
        }
        return changed;
    }

    /** Discards the configurations that are older than the one that was active at {@code index}. */
    void compactTo(long index) {
        while (history.size() > 1 && history.get(1).id().index() <= index) {
            history.remove(0);
        }
    }

    void reset(EntryId id, Configuration configuration) {
        history.clear();
        history.add(new ConfigurationAt(id, configuration));
    }
}
