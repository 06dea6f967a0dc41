package io.fairlead.raft.core;

/** One group's view of the memory that the log caches of a node share. */
public interface CacheBudget {
    /** Leaves {@link ServerSettings#logCacheBytes} as the only limit. */
    CacheBudget UNLIMITED = new CacheBudget() {
        @Override
        public void recordUsage(long bytes) {}

        @Override
        public long excessOf(long bytes) {
            return 0;
        }

        @Override
        public boolean isAboveShare() {
            return false;
        }

        @Override
        public boolean allowsInEveryGroup(long bytes) {
            return true;
        }
    };

    /** Records how much heap the group's entries use. */
    void recordUsage(long bytes);

    /** Returns how many bytes the group must free if it uses {@code bytes}; 0 or less means none. */
    long excessOf(long bytes);

    /** Returns whether the recorded usage is more than an equal share, so that others may need the memory soon. */
    boolean isAboveShare();

    /** Returns whether every group of the node may keep this many bytes of entries that are probably not needed. */
    boolean allowsInEveryGroup(long bytes);
}
