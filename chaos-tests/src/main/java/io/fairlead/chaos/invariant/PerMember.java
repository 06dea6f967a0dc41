package io.fairlead.chaos.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A map from member ID to a lazily created value. It is backed by a list, because IDs are small. */
final class PerMember<T> {
    private final Supplier<T> fresh;
    private final List<T> byId = new ArrayList<>();

    /**
     * Creates an empty map.
     *
     * @param fresh creates a member's initial value
     */
    PerMember(Supplier<T> fresh) {
        this.fresh = fresh;
    }

    T of(long member) {
        while (byId.size() <= member) {
            byId.add(fresh.get());
        }
        return byId.get((int) member);
    }
}
