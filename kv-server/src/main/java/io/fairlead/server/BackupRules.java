package io.fairlead.server;

import java.time.Duration;

/**
 * Where a member saves backups of its store.
 *
 * @param directory empty for nowhere
 * @param interval how long after one the next is made
 * @param kept how many of this member's stay, 1 or more
 */
public record BackupRules(String directory, Duration interval, int kept) {
    /** None are made. */
    public static final BackupRules DEFAULTS = new BackupRules("", Duration.ofHours(1), 24);

    /** Whether any are made. */
    public boolean isOn() {
        return !directory.isEmpty();
    }
}
