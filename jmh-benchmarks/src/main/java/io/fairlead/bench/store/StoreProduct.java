package io.fairlead.bench.store;

/** The embedded stores that can be benchmarked. */
public enum StoreProduct {
    FAIRLEAD("store.FairleadMembers", "log synced to disk on a majority"),
    RHEAKV("peers.jraft.RheaKvMembers", "log synced to disk on a majority"),
    HAZELCAST("peers.hazelcast.HazelcastMembers", "in memory only");

    private final String className;
    private final String durability;

    StoreProduct(String className, String durability) {
        this.className = "io.fairlead.bench." + className;
        this.durability = durability;
    }

    /** Describes where a write is when it is acknowledged. */
    String durability() {
        return durability;
    }

    /** Loads the adapter by name, because the other products are built only on request. */
    StoreMembers newMembers() throws ReflectiveOperationException {
        return Class.forName(className)
                .asSubclass(StoreMembers.class)
                .getConstructor()
                .newInstance();
    }
}
