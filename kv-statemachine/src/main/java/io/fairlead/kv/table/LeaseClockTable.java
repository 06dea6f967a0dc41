package io.fairlead.kv.table;

import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores the {@link LeaseClock}.
 *
 * <p>The record has the reading, horizon, term, sequence number and epoch, and then the number and last reading of each
 * earlier epoch that a lease may depend on, with 8 bytes each. A backup has remaining TTLs instead.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class LeaseClockTable {
    private static final byte[] KEY = "lease-clock".getBytes(StandardCharsets.US_ASCII);
    private static final int FIXED_BYTES = 5 * Long.BYTES;

    private final BatchBuffer batch;
    private LeaseClock clock;
    private long commandTerm;

    /** Reads the clock from {@code db}; changes go to {@code batch}. */
    public LeaseClockTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        clock = record == null ? LeaseClock.UNUSED : decode(record);
    }

    /** Returns the clock after all applied commands, including those not yet written to RocksDB. */
    public LeaseClock current() {
        return clock;
    }

    /** Sets the term of the command that is about to be applied. */
    public void setCommandTerm(long term) {
        commandTerm = term;
    }

    /**
     * Returns the clock in the term of the current command. The first use in a term ends the previous leader's epoch,
     * so an election alone changes nothing.
     */
    LeaseClock inCommandTerm() {
        if (clock.term() != commandTerm) {
            Map<Long, Long> ends = new HashMap<>(clock.epochEnds());
            long now = clock.nowMillis();
            ends.put(clock.epoch(), now);
            store(new LeaseClock(now, now, commandTerm, clock.sequence(), clock.epoch() + 1, Map.copyOf(ends)));
        }
        return clock;
    }

    /** Applies the clock's part of an entry of the current term. */
    public void advance(LeaseClockRequest request) {
        LeaseClock before = inCommandTerm();
        Map<Long, Long> ends = before.epochEnds();
        if (request.getUnusedEpochsCount() > 0) {
            Map<Long, Long> used = new HashMap<>(ends);
            request.getUnusedEpochsList().forEach(used::remove);
            ends = Map.copyOf(used);
        }
        store(new LeaseClock(
                Math.max(before.nowMillis(), request.getNowMillis()),
                Math.max(before.horizonMillis(), request.getHorizonMillis()),
                before.term(),
                request.getSequence(),
                before.epoch() + (request.getEndsEpoch() ? 1 : 0),
                ends));
    }

    private void store(LeaseClock changed) {
        clock = changed;
        batch.put(Family.META, KEY, encode(changed));
    }

    static byte[] encode(LeaseClock clock) {
        ByteBuffer out = ByteBuffer.allocate(
                        FIXED_BYTES + 2 * Long.BYTES * clock.epochEnds().size())
                .putLong(clock.nowMillis())
                .putLong(clock.horizonMillis())
                .putLong(clock.term())
                .putLong(clock.sequence())
                .putLong(clock.epoch());
        new TreeMap<>(clock.epochEnds())
                .forEach((epoch, end) -> out.putLong(epoch).putLong(end));
        return out.array();
    }

    private static LeaseClock decode(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record).position(FIXED_BYTES);
        Map<Long, Long> ends = new HashMap<>();
        while (in.hasRemaining()) {
            ends.put(in.getLong(), in.getLong());
        }
        in.rewind();
        return new LeaseClock(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), Map.copyOf(ends));
    }
}
