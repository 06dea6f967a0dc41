package io.fairlead.server.service.backup;

import io.fairlead.server.BackupRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.common.ByteSizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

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

    private static final int MAX_LISTED_HISTORIES = 5;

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
            Optional<Path> newest = BackupFiles.newestIn(directory);
            if (newest.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of("refusing to create an empty cluster, because " + directory
                    + " has backups of an earlier one (--initial-require-no-backups). If other members still"
                    + " have their data, start them, and this member joins them. If all data is lost, restore it: "
                    + restoreAdvice(newest.get(), BackupFiles.newestOfEachHistory(directory))
                    + ". To start without that data, move the backups away");
        } catch (IOException e) {
            return Optional.of("refusing to create an empty cluster, because " + directory
                    + " cannot be checked for backups of an earlier one (--initial-require-no-backups): " + e);
        }
    }

    /** Recommends no file if there are several histories, because only the operator knows which has the data. */
    private static String restoreAdvice(Path newest, Map<Long, Path> histories) throws IOException {
        if (histories.size() <= 1) {
            return "copy the newest backup to all members, and start them with --initial-backup-file " + newest
                    + " (or run 'kvctl snapshot restore')";
        }
        StringJoiner files = new StringJoiner(", ");
        for (Map.Entry<Long, Path> history :
                histories.entrySet().stream().limit(MAX_LISTED_HISTORIES).toList()) {
            String id = history.getKey() == 0 ? "no history ID" : "history " + Long.toHexString(history.getKey());
            files.add(history.getValue().getFileName() + " (" + id + ", "
                    + ByteSizes.format(Files.size(history.getValue())) + ")");
        }
        if (histories.size() > MAX_LISTED_HISTORIES) {
            files.add("and " + (histories.size() - MAX_LISTED_HISTORIES) + " more");
        }
        return "choose a backup with 'kvctl snapshot status', copy it to all members, and start them with"
                + " --initial-backup-file. The backups are of " + histories.size() + " histories, and the latest may be"
                + " an empty cluster that ran by mistake. The newest backup of each: " + files;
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
