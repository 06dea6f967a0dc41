package io.fairlead.server;

import java.time.Duration;

/**
 * Settings for a member's periodic backups of its store.
 *
 * @param directory the backup directory; empty to disable backups
 * @param interval the time between two backups
 * @param maxBackups the number of this member's backups to keep, at least 1
 */
public record BackupRules(String directory, Duration interval, int maxBackups) {
    /** The defaults: backups are disabled. */
    public static final BackupRules DEFAULTS = new BackupRules("", Duration.ofHours(1), 24);

    /** Whether backups are enabled. */
    public boolean isOn() {
        return !directory.isEmpty();
    }

    /** @deprecated Use {@link #maxBackups()}. */
    @Deprecated
    public int kept() {
        return maxBackups;
    }
}
