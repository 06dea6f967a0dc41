package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@link Disk} backed by a directory of the file system. This class is thread-safe. */
public final class NioDisk implements Disk {
    /**
     * The files that this process has locked. They must not be opened again, because POSIX releases all of a process's
     * locks on a file when any of its descriptors is closed.
     */
    private static final Map<Path, FileChannel> LOCKS = new HashMap<>();

    private final Path root;
    private final boolean readOnly;

    /** Creates a disk for the directory tree under {@code root}, which does not have to exist yet. */
    public NioDisk(Path root) {
        this(root, false);
    }

    private NioDisk(Path root, boolean readOnly) {
        this.root = root;
        this.readOnly = readOnly;
    }

    /** Returns a disk that opens files read-only, for inspecting a directory that another process may be using. */
    public static NioDisk readOnly(Path root) {
        return new NioDisk(root, true);
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        Path file = root.resolve(path);
        if (readOnly) {
            return new NioFile(FileChannel.open(file, StandardOpenOption.READ));
        }
        if (create) {
            return new NioFile(FileChannel.open(
                    file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
        }
        return new NioFile(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public Optional<Path> localPath(String path) {
        return Optional.of(root.resolve(path));
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(root.resolve(path));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(directory))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        createDurably(root.resolve(directory).toAbsolutePath());
    }

    /** A new directory is only an entry of its parent, so a power loss could remove it with all that was synced in it. */
    private static void createDurably(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent == null || Files.isDirectory(directory)) {
            return;
        }
        createDurably(parent);
        Files.createDirectories(directory);
        if (Files.isReadable(parent)) {
            try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                root.resolve(from),
                root.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String path) throws IOException {
        Files.deleteIfExists(root.resolve(path));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        try (FileChannel channel = FileChannel.open(root.resolve(directory), StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return Files.getFileStore(root).getUsableSpace();
    }

    @Override
    public AutoCloseable lock(String path) throws IOException {
        Path file = root.toRealPath().resolve(path);
        synchronized (LOCKS) {
            if (!LOCKS.containsKey(file)) {
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
                try {
                    FileLock lock = channel.tryLock();
                    if (lock != null) {
                        LOCKS.put(file, channel);
                        return () -> unlock(file, channel);
                    }
                } catch (OverlappingFileLockException e) {
                    // A copy of this class in another class loader holds the lock, so report the file as locked.
                }
                channel.close();
            }
        }
        throw new IOException(file + " is locked: another process uses this data directory; stop it, or choose another"
                + " directory");
    }

    private static void unlock(Path file, FileChannel channel) throws IOException {
        synchronized (LOCKS) {
            channel.close();
            LOCKS.remove(file, channel);
        }
    }

    private record NioFile(FileChannel channel) implements DiskFile {
        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long at = position;
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
