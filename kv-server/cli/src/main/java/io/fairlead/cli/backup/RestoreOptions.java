package io.fairlead.cli.backup;

import io.fairlead.kv.KvRestore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options shared by all commands that restore a cluster from a backup. */
public final class RestoreOptions {
    /** The default revision increase, which is more than any cluster creates between two backups. */
    private static final long DEFAULT_REVISION_BUMP = 1_000_000_000;

    @Option(
            names = "--revision",
            paramLabel = "N",
            defaultValue = "0",
            description = "Restore the state at revision N (point-in-time recovery). Default: the latest revision in"
                    + " the backup.")
    private long revision;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "Increase the revision by exactly N, so that clients that have seen a lost revision"
                    + " resynchronize. 0 keeps the revision. By default, the new revision number is the"
                    + " Unix time in microseconds, which no earlier restore has used. When an etcd"
                    + " data directory is restored without --revision, the default is 0.")
    private @Nullable Long revisionBump;

    @Option(
            names = "--skip-hash-check",
            description = "Also accept a database file that was copied from a data directory and so has no checksum.")
    private boolean skipsHashCheck;

    /** Returns the restore parameters for a backup file or an etcd data directory. */
    public KvRestore.Terms toRestoreParameters(Path backup) {
        long defaultBump = Files.isDirectory(backup) && revision == 0 ? 0 : DEFAULT_REVISION_BUMP;
        return new KvRestore.Terms(
                revision,
                revisionBump == null ? defaultBump : revisionBump,
                !skipsHashCheck,
                revisionBump == null && defaultBump > 0);
    }
}
