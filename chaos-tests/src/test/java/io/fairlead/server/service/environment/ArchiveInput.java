package io.fairlead.server.service.environment;

import java.util.Optional;

/** Exposes the package-private reader of Nacos exports to the fuzz tests. */
public final class ArchiveInput {
    private ArchiveInput() {}

    /** Reads the directory, the metadata and the files of an archive. */
    public static void unpack(byte[] archive) {
        ArchiveReader reader = new ArchiveReader(archive, bytes -> {});
        reader.list("public", Optional.empty()).forEach(file -> reader.decode(file.entry()));
    }
}
