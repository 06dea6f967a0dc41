package io.fairlead.server.adapter.rest;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of the native API that do not belong to the registry or the config center. */
final class RestLimits {
    static final LimitGroup GROUP = new LimitGroup("Native HTTP API");

    static final Limit SUBSCRIBED =
            GROUP.number("subscription_entries", "Number of services and documents in one subscription", 1_000, "");
    static final Limit CLUSTER_QUERIES =
            GROUP.number("cluster_concurrent_queries", "Number of concurrent requests that query all members", 64, "");
    static final Limit QUOTA_ROWS = GROUP.number(
            "quota_listed_namespaces",
            "Number of namespaces in a list of quotas",
            10_000,
            "",
            "Request the others by name.");
    static final Limit REVISIONS =
            GROUP.number("cluster_time_revisions", "Number of revisions in a request for their times", 100, "");

    private RestLimits() {}
}
