package io.fairlead.cli.kvctl.cluster;

import io.fairlead.cli.kvctl.file.TempPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import java.util.stream.Stream;

/** Creates files and directories that only their owner can access. It never replaces a file. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Creates a file, and the missing directories above it. */
    public static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent(), mode(file, "rwx------"));
        Files.writeString(Files.createFile(file, mode(file, "rw-------")), text);
    }

    /** Returns a temporary path for the contents of a directory, which must be missing or empty. */
    static TempPath draftOf(Path target) throws IOException {
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !isReplaceable(target)) {
            throw new IOException(target + " already exists, and is never overwritten");
        }
        return new TempPath(target.resolveSibling(".kvctl-" + UUID.randomUUID()));
    }

    private static boolean isReplaceable(Path target) throws IOException {
        // Replacing the working directory would leave the user's shell in a deleted one.
        if (!Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS) || Files.isSameFile(target, Path.of("."))) {
            return false;
        }
        try (Stream<Path> entries = Files.list(target)) {
            return entries.findAny().isEmpty();
        }
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
