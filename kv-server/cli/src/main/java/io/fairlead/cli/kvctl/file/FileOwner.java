package io.fairlead.cli.kvctl.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Gives what a tool has written as root to the user who owns that place, because a member cannot start with root's
 * files. For other users it does nothing: they cannot give files away.
 */
public final class FileOwner {
    private static final int ROOT = 0;

    /** Files that root had before stay with root. The margin is for file systems with coarse timestamps. */
    private final Instant since = Instant.now().minusSeconds(2);

    private final Path existing;
    private final int user;
    private final int group;

    private FileOwner(Path existing, int user, int group) {
        this.existing = existing;
        this.user = user;
        this.group = group;
    }

    /** Reads the owner of a path, or of its nearest parent that exists. To be called before anything is written. */
    public static FileOwner of(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        if (!"root".equals(System.getProperty("user.name"))
                || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return new FileOwner(existing, ROOT, ROOT);
        }
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        return new FileOwner(existing.toRealPath(NOFOLLOW_LINKS), (int) Files.getAttribute(existing, "unix:uid"), (int)
                Files.getAttribute(existing, "unix:gid"));
    }

    /** Like {@link #of}, for a file that will be replaced. In a directory such as /tmp, any user may have put it there. */
    public static FileOwner ofReplaced(Path file) throws IOException {
        FileOwner owner = of(file);
        Path directory = file.toAbsolutePath().resolveSibling(".");
        return owner.user != ROOT && Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE)
                ? of(directory)
                : owner;
    }

    /**
     * Applies the owner to root's new files in a tree, and to the directories that were created above it.
     *
     * @param warn receives a failure, which does not undo the tool's work
     */
    public void applyTo(Path written, Consumer<String> warn) {
        if (user == ROOT || !Files.exists(written)) {
            return;
        }
        try {
            Path tree = written.toRealPath(NOFOLLOW_LINKS);
            try (Stream<Path> all = Files.walk(tree)) {
                // Directories come last, so that their new owner cannot replace what is still to be changed.
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    change(path);
                }
            }
            for (Path above = tree.getParent();
                    above != null && above.startsWith(existing);
                    above = above.getParent()) {
                change(above);
            }
        } catch (IOException | UncheckedIOException e) {
            warn.accept("Warning: cannot keep the owner of the files: " + e.getMessage() + "; run 'chown -R " + user
                    + ":" + group + " " + written + "'");
        }
    }

    private void change(Path path) throws IOException {
        if ((int) Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS) == ROOT
                && ((FileTime) Files.getAttribute(path, "unix:ctime", NOFOLLOW_LINKS))
                        .toInstant()
                        .isAfter(since)) {
            Files.setAttribute(path, "unix:gid", group, NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:uid", user, NOFOLLOW_LINKS);
        }
    }
}
