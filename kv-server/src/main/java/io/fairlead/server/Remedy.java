package io.fairlead.server;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.core.HistoryConflict;
import io.fairlead.server.common.Internal;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Suggests remedies for failures of the environment, such as a full disk or the data directory of another cluster. The
 * data is intact in these cases, and must be kept.
 */
public final class Remedy {
    /** In a history conflict, the library's remedy follows these words. It does not fit the server. */
    private static final String END_OF_EVIDENCE = "Its files are kept";

    private Remedy() {}

    /**
     * Describes the failure in one clause, followed by the remedy if one is known.
     *
     * @param failure from the disk, the operating system, or RocksDB, whose messages include the system's error text
     * @param data the data directory
     */
    public static String describe(Throwable failure, Path data) {
        String known = of(failure, data);
        String message = failure instanceof NoSuchFileException
                ? "no such file or directory: " + failure.getMessage()
                : String.valueOf(failure.getMessage());
        if (known.isEmpty()) {
            return message;
        }
        int end = message.indexOf(END_OF_EVIDENCE);
        if (end >= 0) {
            message = message.substring(0, end + END_OF_EVIDENCE.length());
        }
        return message + (Character.isUpperCase(known.charAt(0)) ? ". " : ": ") + known;
    }

    /** Returns the remedy; empty if none is known. */
    @Internal
    public static String of(Throwable failure, Path data) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof GroupStoppedException stopped && stopped.isHistoryConflict()) {
                if (String.valueOf(stopped.getMessage()).contains(HistoryConflict.COPY)) {
                    return "To use the copy as a separate cluster, run force-new-cluster on it. If the member has moved here,"
                            + " stop its other process, delete " + data.resolve("raft/1/conflict")
                            + ", and start again";
                }
                return "To rejoin the other members, move the whole directory " + data + " aside, and start this server"
                        + " with all current members in --initial-cluster and with --initial-cluster-state existing."
                        + " To keep this member's data instead, stop the others and run force-new-cluster on it";
            }
            String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            if (cause instanceof AccessDeniedException || text.contains("permission denied")) {
                return accessDeniedMessage(data, data);
            }
            if (text.contains("too many open files")) {
                return "the data is intact, but the process has reached its limit of open files: raise the"
                        + " limit to 10000 or more (ulimit -n, or LimitNOFILE= in systemd) and restart";
            }
            if (text.contains("no space left") || text.contains("quota exceeded")) {
                return "the data is intact, but the disk is full: free disk space for " + data + " and restart";
            }
            if (text.contains("read-only file system")) {
                return "the file system is mounted read-only, possibly after a disk error: check the kernel log";
            }
            if (text.contains("input/output error")) {
                return "the disk is failing: check the kernel log and replace the disk";
            }
        }
        return "";
    }

    /** Returns the message for a file that the user of this process cannot read or write. */
    @Internal
    public static String accessDeniedMessage(Path file, Path data) {
        String user = System.getProperty("user.name", "");
        String owner;
        try {
            owner = Files.getOwner(file).getName();
        } catch (IOException | UnsupportedOperationException e) {
            owner = "another user";
        }
        if (owner.equals(user)) {
            return "permission denied: user " + user + " cannot read and write " + file + ": run 'chmod -R u+rwX "
                    + data
                    + "'; the data is intact";
        }
        return "permission denied: " + file + " belongs to " + owner + ", and user " + user
                + " cannot read and write it: run 'chown -R "
                + user + " "
                + data + "'; the data is intact";
    }
}
