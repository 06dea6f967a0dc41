package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;

/**
 * How the HTTP, gRPC and gateway transports of a member share its memory budget.
 *
 * @param budget the member's budget
 * @param requests counts request bodies and messages as they arrive
 * @param responses counts responses until the client has read them
 * @param sharedPayloads counts data that is sent to several clients
 */
public record ClientMemory(
        MemoryBudget budget, RequestAdmission requests, UnreadResponses responses, SharedPayloads sharedPayloads) {
    /** Creates the accounting for a budget. */
    public static ClientMemory of(MemoryBudget budget) {
        return new ClientMemory(
                budget,
                new RequestAdmission(budget, Timers.SYSTEM),
                new UnreadResponses(budget, Timers.SYSTEM),
                new SharedPayloads(budget));
    }
}
