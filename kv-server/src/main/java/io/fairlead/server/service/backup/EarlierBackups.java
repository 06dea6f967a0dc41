package io.fairlead.server.service.backup;

import io.fairlead.server.BackupRules;
import io.fairlead.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Decides whether a member without data may take part in creating a cluster, which would replace an earlier one. The
 * member may always join a cluster that exists.
 *
 * <p><b>Threads:</b> any that may block.
 */
public final class EarlierBackups {
    // The names of the settings, which are in a higher layer.
    private static final String BACKUP_FILE = "initial-backup-file";
    private static final String ROOT_PASSWORD_FILE = "initial-root-password-file";
    private static final String REQUIRE_NO_BACKUPS = "initial-require-no-backups";
    private static final String REQUIRE_AUTH = "initial-require-auth";

    private EarlierBackups() {}

    /** Returns why this member must not create a cluster, with the remedy; empty if it may. Reads the disk. */
    public static Optional<String> objection(ServerConfig config) {
        if (isGiven(config, BACKUP_FILE)) {
            return Optional.empty();
        }
        return existingBackups(config).or(() -> missingAuthentication(config));
    }

    private static Optional<String> existingBackups(ServerConfig config) {
        BackupRules rules = config.rules().backups();
        if (!rules.isOn() || !isOn(config, REQUIRE_NO_BACKUPS)) {
            return Optional.empty();
        }
        Path directory = Path.of(rules.directory());
        try {
            return BackupFiles.newestIn(directory)
                    .map(newest -> "refusing to create an empty cluster, because " + directory
                            + " has backups of an earlier one (--initial-require-no-backups). If other members still"
                            + " have their data, start them, and this member joins them. If all data is lost, restore"
                            + " it: copy the newest backup to all members, and start them with --initial-backup-file "
                            + newest + " (or run 'kvctl snapshot restore'). To start without that data, move the"
                            + " backups away");
        } catch (IOException e) {
            return Optional.of("refusing to create an empty cluster, because " + directory
                    + " cannot be checked for backups of an earlier one (--initial-require-no-backups): " + e);
        }
    }

    private static Optional<String> missingAuthentication(ServerConfig config) {
        if (!isOn(config, REQUIRE_AUTH) || isGiven(config, ROOT_PASSWORD_FILE)) {
            return Optional.empty();
        }
        return Optional.of("refusing to create an empty cluster without authentication (--initial-require-auth). If"
                + " other members still have their data, start them, and this member joins them. If all data is lost,"
                + " start all members with --initial-backup-file to restore a backup, or with"
                + " --initial-root-password-file to start without that data");
    }

    private static boolean isGiven(ServerConfig config, String option) {
        return config.adapterOptions().containsKey(option);
    }

    private static boolean isOn(ServerConfig config, String option) {
        return Boolean.parseBoolean(config.adapterOptions().get(option));
    }
}
