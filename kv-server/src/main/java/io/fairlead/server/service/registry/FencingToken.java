package io.fairlead.server.service.registry;

import io.fairlead.kv.proto.Compare;
import org.jspecify.annotations.Nullable;

/**
 * The term and record revision on which a member based a decision about an instance. The resulting write has no
 * effect once either has changed, or its condition no longer holds.
 *
 * @param term the leader's term
 * @param revision the revision of the instance's record; 0 if there was none
 * @param condition what entitles a member other than the leader to decide; null for the leader
 */
public record FencingToken(
        long term, long revision, @Nullable Compare condition) {
    /** Rejects term 0, which would disable the check. */
    public FencingToken {
        if (term <= 0) {
            throw new IllegalArgumentException("the Raft term of a fencing token is " + term + ", must be at least 1");
        }
    }

    /** The token for a decision of the leader. */
    public FencingToken(long term, long revision) {
        this(term, revision, null);
    }

    /** The token for a decision in {@code term} about {@code observed}, which is null for an unregistered instance. */
    public static FencingToken of(@Nullable RegisteredInstance observed, long term) {
        return new FencingToken(term, observed == null ? 0 : observed.revision());
    }
}
