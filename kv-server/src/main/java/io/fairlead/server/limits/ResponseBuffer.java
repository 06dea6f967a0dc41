package io.fairlead.server.limits;

import java.io.ByteArrayOutputStream;

/**
 * Collects a response that is built in memory, and charges the {@link MemoryBudget} as it grows. A write throws a
 * {@link LimitExceededException} if the response becomes too large or memory is short. Close it after
 * {@link #toByteArray}: the transport charges the bytes again while it sends them.
 */
public final class ResponseBuffer extends ByteArrayOutputStream {
    private final MemoryBudget budget;
    private final MemoryBudget.Account account;

    /** Creates an empty buffer. */
    public ResponseBuffer(MemoryBudget budget) {
        super(512);
        this.budget = budget;
        this.account = budget.open(MemoryBudget.Use.RESPONSES);
    }

    @Override
    public synchronized void write(int oneByte) {
        reserve(1);
        super.write(oneByte);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        reserve(length);
        super.write(bytes, offset, length);
    }

    private void reserve(int more) {
        long needed = (long) count + more;
        if (needed > MemoryBudget.SMALL_BYTES) {
            budget.checkResponseSize(needed);
            if (needed > buf.length) {
                account.reserve(Math.max(needed, 2L * buf.length) - account.bytes());
            }
        }
    }

    /** Returns the memory to the budget. The bytes stay readable. */
    @Override
    public void close() {
        account.close();
    }
}
