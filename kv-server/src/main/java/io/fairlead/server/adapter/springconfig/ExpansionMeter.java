package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.limits.MemoryBudget;

/**
 * Counts what the documents of one request expand to, enforces the limits, and reserves the memory.
 *
 * <p><b>Threads:</b> one.
 */
final class ExpansionMeter implements AutoCloseable {
    /** Covers the parsed value, its flat entry and its share of the rendering. */
    private static final int BYTES_PER_VALUE = 256;

    private static final int BYTES_PER_CHARACTER = 4;
    private static final int RESERVATION_STEP = 32 << 10;

    private final MemoryBudget.Account account;
    private long values;
    private long characters;

    ExpansionMeter(MemoryBudget memory) {
        this.account = memory.open(MemoryBudget.Use.RESPONSES);
    }

    /** Counts one value, map or list, with the length of its name and text. */
    void add(long length) {
        SpringLimits.VALUES.check(++values);
        addText(length);
    }

    /** Counts text that is not a value of its own, such as what replaces a placeholder. */
    void addText(long length) {
        characters += length;
        SpringLimits.CHARACTERS.check(characters);
        reserveFor(values);
    }

    /** Makes sure that values can be kept which were parsed, but are not counted yet. */
    void expect(long parsed) {
        SpringLimits.VALUES.check(parsed);
        reserveFor(parsed);
    }

    private void reserveFor(long count) {
        long missing = count * BYTES_PER_VALUE + characters * BYTES_PER_CHARACTER - account.bytes();
        if (missing > RESERVATION_STEP) {
            account.reserve(missing);
        }
    }

    @Override
    public void close() {
        account.close();
    }
}
