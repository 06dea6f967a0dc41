package io.fairlead.server.service.registry;

import org.jspecify.annotations.Nullable;

/**
 * Lets equal immutable values share one object, if they occur soon after each other. It has a fixed number of slots, so
 * values that are all different cost no further memory.
 *
 * <p><b>Threads:</b> any. A race only loses some sharing, because all fields of the values are final.
 */
final class Interner<T> {
    /** Larger values are not shared, so that the slots keep little memory. */
    private static final int MAX_CHARACTERS = 256;

    private static final int SLOT_BITS = 12;

    @SuppressWarnings("unchecked") // The array does not leave this class.
    private final @Nullable T[] slots = (T[]) new Object[1 << SLOT_BITS];

    /** An equal value that was seen before, or the value itself. */
    T share(T value, int hash, int characters) {
        if (characters > MAX_CHARACTERS) {
            return value;
        }
        int slot = (hash * 0x9E37_79B9) >>> (Integer.SIZE - SLOT_BITS);
        // Each value has two slots, because two frequent ones would otherwise keep replacing each other.
        T first = slots[slot];
        T second = slots[slot ^ 1];
        if (first != null && first.equals(value)) {
            return first;
        }
        if (second != null && second.equals(value)) {
            return second;
        }
        slots[slot ^ 1] = first == null ? second : first;
        slots[slot] = value;
        return value;
    }
}
