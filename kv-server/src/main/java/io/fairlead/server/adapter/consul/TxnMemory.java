package io.fairlead.server.adapter.consul;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import java.util.List;

/**
 * The memory of one attempt of a transaction: the records that it reads and the results that it returns. It is reserved
 * before the transaction is proposed, so that a refusal leaves nothing applied.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class TxnMemory implements AutoCloseable {
    private static final int ITEM_OVERHEAD_BYTES = 400;
    /** Records are read again at commit, and a response is copied as it grows. */
    private static final int COPIES = 3;
    /** A transaction up to this size succeeds even if the budget is used up. */
    private static final int UNRESERVED_BYTES = 8 << 10;

    /** The store drops a larger response of a write. The other half is for keys that grow before the commit. */
    private static final long MAX_READ_AT_COMMIT_BYTES = KvResult.MAX_BODY_BYTES / 2;

    private final MemoryBudget.Account account;
    private final long maxBytes;
    private long recordBytes;
    private long resultBytes;
    private boolean isCommitted;
    private boolean isReserved = true;

    TxnMemory(MemoryBudget budget) {
        account = budget.open(MemoryBudget.Use.RESPONSES);
        maxBytes = budget.maxResponseBytes() / 2;
    }

    void addRecord(KeyValue record) {
        recordBytes += ITEM_OVERHEAD_BYTES
                + record.getSerializedSize()
                + record.getKey().size();
        reserve();
    }

    /** Accounts for the keys of the operations, which are repeated for each companion record that is read or written. */
    void addKeys(List<KvOperation> operations) {
        recordBytes += operations.stream()
                .mapToLong(operation -> 6L * operation.key().length())
                .sum();
        reserve();
    }

    void addResult(long bytes) {
        resultBytes += ITEM_OVERHEAD_BYTES + bytes;
        reserve();
    }

    /** Starts to count the results again, within the memory that the earlier ones have reserved. */
    void clearResults() {
        resultBytes = 0;
    }

    /** Throws unless the transaction's own log entry can return the records. */
    void checkReadAtCommit() {
        if (recordBytes > MAX_READ_AT_COMMIT_BYTES) {
            throw ConsulLimits.READ.tooLarge(LimitGroup.formatBytes(MAX_READ_AT_COMMIT_BYTES)
                    + " in a transaction that writes; use fewer keys at a time");
        }
    }

    /** From now on nothing is refused, because a refusal would tell the client that nothing was written. */
    void markCommitted() {
        isCommitted = true;
    }

    /** False if the keys have outgrown the available memory since they were read. The results must then be streamed. */
    boolean isReserved() {
        return isReserved;
    }

    /** Runs work on this data: at once if it is small, otherwise off the threads that others share. */
    void execute(Runnable work) {
        WorkerPools.renderer(account.bytes() / COPIES).execute(work);
    }

    private void reserve() {
        long bytes = Math.max(recordBytes, resultBytes);
        long missing = bytes > UNRESERVED_BYTES ? bytes * COPIES - account.bytes() : 0;
        if (isCommitted) {
            isReserved = isReserved && bytes <= maxBytes && (missing <= 0 || account.tryReserve(missing));
        } else if (bytes > maxBytes) {
            throw ConsulLimits.READ.tooLarge(
                    LimitGroup.formatBytes(maxBytes >> 10 << 10) + "; use fewer keys at a time");
        } else if (missing > 0) {
            account.reserve(missing);
        }
    }

    @Override
    public void close() {
        account.close();
    }
}
