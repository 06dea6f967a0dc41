package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import java.util.function.LongSupplier;

/**
 * Implements {@link Caller#reserveForWait} for a call over HTTP. It moves the request's memory to the subscriptions, so
 * that waiting calls do not block uploads.
 *
 * <p><b>Threads:</b> any.
 */
public final class WaitAccount {
    /** The objects of a waiting request, apart from its body. */
    private static final int OVERHEAD_BYTES = 2 << 10;

    private final MemoryBudget.Account account;
    private final LongSupplier releaseRequest;

    /** {@code releaseRequest} returns the request's memory to the budget, and says how much that was. */
    public WaitAccount(MemoryBudget budget, LongSupplier releaseRequest) {
        this.account = budget.open(MemoryBudget.Use.SUBSCRIPTIONS);
        this.releaseRequest = releaseRequest;
    }

    /** Reserves memory, the first time also for the request itself, or throws. */
    public void reserve(long keptBytes) {
        account.reserve(keptBytes + (account.bytes() == 0 ? OVERHEAD_BYTES + releaseRequest.getAsLong() : 0));
    }

    /** Releases everything, because the call has ended. */
    public void close() {
        account.close();
    }
}
