package io.fairlead.cli.kvctl.bridge;

import io.fairlead.server.service.registry.Instance;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one namespace on one side. A method that fails throws an unchecked exception.
 *
 * <p><b>Threads:</b> one for {@link #read}; any for the rest.
 */
public interface InstanceStore {
    /**
     * An original or a copy. Return the same object while it is unchanged, which saves computing its digest.
     *
     * @param location where the store has it, in the store's own terms
     * @param version what a write compares, if the store can
     * @param isRenewable false for a copy that must be written again, because this process cannot keep it alive
     */
    record Registration(Instance instance, String location, long version, boolean isRenewable) {}

    /**
     * A complete read.
     *
     * @param looksIntact whether something other than instances shows that the store is neither wiped nor hidden from us
     */
    record Listing(List<Registration> registrations, boolean looksIntact, List<Finding> findings) {
        public static Listing join(Collection<Listing> parts, boolean looksIntact) {
            return new Listing(
                    parts.stream().flatMap(one -> one.registrations().stream()).toList(),
                    looksIntact,
                    parts.stream().flatMap(one -> one.findings().stream()).toList());
        }
    }

    Listing read();

    /** Writes a copy. If {@code previous} stays next to it, the next round removes that. */
    void put(Instance copy, @Nullable Registration previous);

    void remove(Registration copy);

    /** Restarts the timers of copies that each have their own. It is called five times per TTL. */
    default void renew(List<Registration> copies) {}

    /** Restarts a timer that all copies share. It is called every second: only regular renewals bypass Fairlead's log. */
    default void keepAlive() {}

    /** Whether a copy would replace an instance that has its address. */
    default boolean identifiesByAddress() {
        return false;
    }

    /** What a copy of an instance lacks in this store; empty if nothing. */
    default String lossOf(Instance original) {
        return "";
    }
}
