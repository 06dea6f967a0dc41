package io.fairlead.bench.load;

/**
 * The watches that are open during a load run.
 *
 * @param watchers the number of watches, which may be 0
 * @param connections the number of connections for them, distributed over all servers
 * @param watchesIdleKeys whether they watch keys that are never written, instead of the workload's keys
 */
public record WatchSettings(int watchers, int connections, boolean watchesIdleKeys) {
    /** The settings for a run without watches. */
    public static final WatchSettings NONE = new WatchSettings(0, 0, false);

    /** Checks that the watches have connections. */
    public WatchSettings {
        if (watchers < 0) {
            throw new IllegalArgumentException("watchers is " + watchers + ", must be at least 0");
        }
        if (watchers > 0 && connections < 1) {
            throw new IllegalArgumentException("watch-connections is " + connections + ", must be at least 1");
        }
    }
}
