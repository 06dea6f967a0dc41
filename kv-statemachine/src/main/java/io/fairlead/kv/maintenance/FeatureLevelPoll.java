package io.fairlead.kv.maintenance;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.PublishMemberRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the feature levels that members publish after this process has requested them. Earlier publications are not
 * used: a member may have been rolled back since, and an earlier release does not publish again when it starts.
 *
 * <p><b>Threads:</b> one.
 */
final class FeatureLevelPoll {
    private final long runId;
    private final Map<Long, Integer> levels = new HashMap<>();
    private boolean hasRequested;

    /** {@code runId} identifies the requests of this process. */
    FeatureLevelPoll(long runId) {
        this.runId = runId;
    }

    /** Processes the next publication from the log. */
    void add(PublishMemberRequest published) {
        if (published.getAsks()) {
            levels.clear(); // Every running member responds again.
            hasRequested |= published.getRun() == runId;
        }
        if (hasRequested) {
            levels.put(published.getMember().getID(), published.getFeatureLevel());
        }
    }

    /** The highest level that all of {@code members} support. One that has published none has the oldest. */
    int lowest(Collection<Long> members) {
        return members.stream()
                .mapToInt(member -> levels.getOrDefault(member, FeatureLevel.PREVIEW))
                .min()
                .orElse(FeatureLevel.PREVIEW);
    }
}
