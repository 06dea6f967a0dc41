package io.fairlead.server.adapter.etcd;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.rpc.Responses;

/**
 * Charges the memory budget for the requests that a streaming call has received and still keeps. The call fails if
 * there is no memory for one, or if it makes no progress while other clients wait for memory.
 *
 * <p><b>Threads:</b> any.
 */
final class RetainedRequests implements AutoCloseable {
    /** Not charged, so that an ordinary call never fails because of other clients. */
    private static final int FREE_BYTES = 4 << 10;

    private final Responses responses;
    private final MemoryBudget.Account account;
    private long bytes;
    private volatile boolean hasFailed;

    RetainedRequests(MemoryBudget memory, Responses responses) {
        this.responses = responses;
        this.account = memory.open(MemoryBudget.Use.REQUESTS, this::fail);
    }

    /** Returns false if the call has failed, in which case the request must be dropped. */
    synchronized boolean tryAdd(long requestBytes) {
        long more = charged(bytes + requestBytes) - charged(bytes);
        if (!hasFailed && more > 0 && !account.tryReserve(more)) {
            fail();
        }
        if (hasFailed) {
            return false;
        }
        bytes += requestBytes;
        return true;
    }

    /** Releases a request that has been processed. */
    synchronized void remove(long requestBytes) {
        long fewer = charged(bytes) - charged(bytes - requestBytes);
        bytes -= requestBytes;
        if (fewer > 0) {
            account.release(fewer);
            account.markProgress(fewer);
        }
    }

    private static long charged(long bytes) {
        return Math.max(0, bytes - FREE_BYTES);
    }

    private void fail() {
        hasFailed = true;
        responses.fail(EtcdErrors.of(account.exceeded()));
    }

    @Override
    public void close() {
        account.close();
    }
}
