package io.fairlead.server.replica;

import io.fairlead.server.common.Failures;
import java.util.List;

/** Recognizes the refusal of a full namespace, for the few writes that may then exceed its quota. */
public final class NamespaceQuotas {
    private static final List<String> LIMITS = List.of("namespace_quota", "namespace_store_share");

    private NamespaceQuotas() {}

    /** Returns whether a write has failed at the quota of its namespace, or at its default share of the store. */
    public static boolean isExceeded(Throwable failure) {
        return Failures.unwrap(failure) instanceof RefusedException refused
                && refused.toResult().exceededLimits().stream().anyMatch(limit -> LIMITS.contains(limit.name()));
    }
}
