package io.fairlead.kv.lease;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A batch of lease renewals and TTL queries that a member sends to the leader. The request is a format byte (1), then
 * for each lease a renewal flag (1 byte) and the ID (8). The response has the remaining (8) and granted (8) seconds of
 * each lease, in the same order. Integers are big-endian.
 */
final class LeaseBatchRequest {
    /** The maximum number of leases per request, which keeps the response within the Raft group's message limit. */
    static final int MAX_LEASES = 4_000;

    private static final byte FORMAT = 1;
    private static final int LEASE_BYTES = 9;
    private static final int RESPONSE_BYTES = 16;

    private final ByteBuffer bytes;

    private LeaseBatchRequest(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    static ByteBuffer encode(List<LeaseCallBatcher.Call> calls) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + LEASE_BYTES * calls.size()).put(FORMAT);
        for (LeaseCallBatcher.Call call : calls) {
            bytes.put((byte) (call.isRenewal() ? 1 : 0)).putLong(call.leaseId());
        }
        return bytes.flip();
    }

    static LeaseBatchRequest decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.slice();
        if (!in.hasRemaining() || in.get(0) != FORMAT || in.remaining() % LEASE_BYTES != 1) {
            throw new IllegalArgumentException("malformed lease request: expected format " + FORMAT);
        }
        return new LeaseBatchRequest(in);
    }

    int size() {
        return bytes.limit() / LEASE_BYTES;
    }

    boolean isRenewal(int position) {
        return bytes.get(1 + position * LEASE_BYTES) != 0;
    }

    long leaseIdAt(int position) {
        return bytes.getLong(2 + position * LEASE_BYTES);
    }

    ByteBuffer allocateResponse() {
        return ByteBuffer.allocate(size() * RESPONSE_BYTES);
    }

    static void writeTimeToLive(ByteBuffer response, TimeToLive time) {
        response.putLong(time.remainingSeconds()).putLong(time.grantedSeconds());
    }

    static TimeToLive readTimeToLive(ByteBuffer response) {
        return new TimeToLive(response.getLong(), response.getLong());
    }
}
