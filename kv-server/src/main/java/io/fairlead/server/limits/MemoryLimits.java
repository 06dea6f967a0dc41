package io.fairlead.server.limits;

/** The limits of the {@link MemoryBudget} and of {@link WorkerPools}. */
public final class MemoryLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Memory and threads");

    static final Limit BUDGET = GROUP.variable(
            "memory_budget_bytes",
            "Memory for all requests, responses, caches and subscriptions",
            "1/3 of the heap",
            "Caches are dropped, and clients that do not read or send are disconnected. Then large requests wait or are"
                    + " rejected.");
    static final Limit REQUESTS = GROUP.variable(
            "request_memory_bytes",
            "Memory for requests that are being received or processed",
            "1/2 of the budget",
            "Clients that do not send are disconnected. Other requests wait.");
    static final Limit CACHES = GROUP.variable(
            "cache_memory_bytes", "Memory for cached responses", "1/2 of the budget", "Older responses are dropped.");
    static final Limit SUBSCRIPTIONS = GROUP.variable(
            "subscription_memory_bytes",
            "Memory for watches, subscriptions, streams and long polls",
            "1/2 of the budget, and half of that for one client",
            "New ones are rejected. A quarter is reserved for clients that use little.");

    static final Limit INDEXES = GROUP.variable(
            "index_memory_bytes",
            "Memory for service instances and znodes",
            "1/5 of the heap, or 55% of it less 300 MiB if that is more",
            "Writes that add to them are rejected. Heartbeats, status changes and deletions are accepted.");
    static final Limit LOADED_INDEXES = GROUP.variable(
            "loaded_index_bytes",
            "Memory for service instances and znodes that are already stored",
            "1/2 of the heap; up to 65% of a heap above 2 GiB",
            "The member does not serve the registry or the ZooKeeper tree until enough is deleted.");

    /** The size of a response that is built in memory. */
    public static final Limit RESPONSE = GROUP.variable(
            "response_bytes", "Size of a response that is not streamed", "1/16 of the heap, at most 256 MiB", "");

    /** Clients that were disconnected to free memory. */
    public static final Limit SLOW_CLIENT = GROUP.number(
            "slow_client_milliseconds",
            "Time for which a client may read or send less than 256 KiB/s while others wait for memory",
            500,
            "ms",
            "The client is disconnected. An upload that delays only requests of a similar size gets 5 s more.");

    /** The size of a JSON request, in tokens. */
    public static final Limit JSON_TOKENS =
            GROUP.number("json_tokens", "Number of names, values and brackets in a JSON request", 200_000, "");

    /** The nesting of a JSON request. */
    public static final Limit JSON_DEPTH = GROUP.number("json_depth", "Nesting in a JSON request", 100, "levels");

    static final Limit PROTOBUF_FIELDS =
            GROUP.variable("protobuf_fields", "Number of fields in a gRPC request", "1 per 2 KiB of the heap", "");

    static final Limit COSTLY_TASKS =
            GROUP.number("queued_costly_tasks", "Number of queued diffs, filters, imports and syntax checks", 256, "");

    private MemoryLimits() {}
}
