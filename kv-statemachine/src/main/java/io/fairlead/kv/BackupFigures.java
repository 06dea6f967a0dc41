package io.fairlead.kv;

import java.io.IOException;
import java.nio.file.Path;

/** @deprecated Use {@link BackupStatus}. */
@Deprecated
public record BackupFigures(long hash, long revision, long keys, long bytes, String version) {
    /** Works like {@link BackupStatus#of}. */
    public static BackupFigures of(Path file) throws IOException {
        BackupStatus status = BackupStatus.of(file);
        return new BackupFigures(status.hash(), status.revision(), status.keys(), status.bytes(), status.version());
    }
}
