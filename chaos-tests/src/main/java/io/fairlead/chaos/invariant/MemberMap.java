package io.fairlead.chaos.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A map from member ID to a lazily created value. It is backed by a list, because IDs are small. */
final class MemberMap<T> {
    private final Supplier<T> factory;
    private final List<T> byId = new ArrayList<>();

    /**
     * Creates an empty map.
     *
     * @param factory creates a member's initial value
     */
    MemberMap(Supplier<T> factory) {
        this.factory = factory;
    }

    T getOrCreate(long member) {
        while (byId.size() <= member) {
            byId.add(factory.get());
        }
        return byId.get((int) member);
    }
}
