package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory disk of one member, which survives restarts. In a crash, each unsynced write is kept, lost or torn, and
 * unsynced directory changes may be undone.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimDisk {
    /** The types of disk operation. */
    public enum Operation {
        /** Reads file content or metadata. */
        READ,
        /** Writes file content. */
        WRITE,
        /** Makes a file's content durable. */
        SYNC,
        /** Makes a directory's entries durable. */
        SYNC_DIRECTORY,
        /** Creates, renames, deletes or truncates a file. */
        CHANGE
    }

    /** Intercepts every disk operation, and may record it, fail it, or crash the process. */
    public interface Hook {
        /** Called before the operation has any effect. */
        void beforeOperation(Operation operation, String path, int bytes) throws IOException;
    }

    /** The name under which files are reported that are still open after their deletion. */
    public static final String DELETED = "deleted files";

    private final Randomness random;
    private final SimDirectoryTree tree = new SimDirectoryTree();
    private long capacity = Long.MAX_VALUE;
    private @Nullable Mount mount;
    private long misdirectedWrites;
    private long syncCount;

    /** Creates an empty disk. {@code random} decides which unsynced writes survive a crash. */
    public SimDisk(Randomness random) {
        this.random = random;
    }

    /** Returns the view of the disk for a new process run. The previous run must have ended. */
    public Disk mount(Hook hook) {
        mount = new Mount(hook);
        return mount;
    }

    /** Returns the view of the disk for the running process. */
    public Disk mounted() {
        return Objects.requireNonNull(mount, "no process is running");
    }

    /** Sets the capacity in bytes. Writes that would exceed it fail. */
    public void setCapacity(long bytes) {
        capacity = bytes;
    }

    /** Returns whether the disk has a limited capacity. */
    public boolean hasCapacityLimit() {
        return capacity != Long.MAX_VALUE;
    }

    /** Returns the number of completed syncs. */
    public long syncCount() {
        return syncCount;
    }

    /** Returns the total size of all files. */
    public long usedBytes() {
        long used = 0;
        for (SimFile file : tree.files().values()) {
            used += file.size();
        }
        return used;
    }

    /**
     * Simulates a power loss. Unsynced writes are kept, lost or torn, and the old process can no longer access the
     * disk.
     */
    public void crash() {
        mount = null;
        tree.crash(random);
        tree.files().values().forEach(file -> file.crash(random));
    }

    /**
     * Simulates a process exit without a power loss. All written data stays readable, including data of a failed sync
     * that will never become durable.
     */
    public void simulateProcessExit() {
        mount = null;
    }

    /** Erases all files and directories. */
    public void wipe() {
        mount = null;
        tree.wipe();
    }

    /** A copy of all files at one point in time, like the snapshot of a volume. */
    public static final class Image {
        private final Map<String, ByteBuffer> files = new TreeMap<>();

        private Image() {}
    }

    /** Copies all files, with their unsynced writes. */
    public Image takeImage() {
        Image image = new Image();
        tree.files().forEach((path, file) -> {
            ByteBuffer content = ByteBuffer.allocate((int) file.size());
            file.read(content, 0);
            image.files.put(path, content.flip());
        });
        return image;
    }

    /** Replaces all files durably with those of an image. */
    public void restoreImage(Image image) {
        wipe();
        image.files.forEach((path, content) -> {
            SimFile file = new SimFile();
            file.write(content.duplicate(), 0);
            file.sync();
            tree.createDirectories(SimDirectoryTree.directoryOf(path));
            tree.create(path, file);
            tree.sync(SimDirectoryTree.directoryOf(path));
        });
    }

    /** Flips one bit of a file's synced content. */
    public void flipBit(String path, long position, int bit) {
        SimFile file = tree.file(path);
        if (file != null) {
            file.flipBit(position, bit);
        }
    }

    /** Removes a file permanently, to simulate data loss. */
    public void loseFile(String path) {
        tree.loseFile(path);
    }

    /** Returns the length of a file without its trailing zeros. */
    public long lengthWithoutTrailingZeros(String path) {
        SimFile file = tree.file(path);
        return file == null ? 0 : file.lengthWithoutTrailingZeros();
    }

    /** Makes the given number of following writes go to random offsets of their files. */
    public void misdirectWrites(long writes) {
        misdirectedWrites = writes;
    }

    /** Returns the number of open handles for each file path. Deleted files are counted under {@link #DELETED}. */
    public Map<String, Integer> openHandleCounts() {
        TreeMap<String, Integer> open = new TreeMap<>();
        if (mount != null) {
            IdentityHashMap<SimFile, Integer> nameless = new IdentityHashMap<>(mount.openFiles);
            tree.files().forEach((path, file) -> {
                Integer times = nameless.remove(file);
                if (times != null) {
                    open.put(path, times);
                }
            });
            if (!nameless.isEmpty()) {
                open.put(
                        DELETED,
                        nameless.values().stream().mapToInt(times -> times).sum());
            }
        }
        return open;
    }

    /** Returns the size of each file, by path. */
    public Map<String, Long> fileSizesByPath() {
        Map<String, Long> sizes = new TreeMap<>();
        tree.files().forEach((path, file) -> sizes.put(path, file.size()));
        return sizes;
    }

    /** The view of the disk for one process run. It rejects operations after that run has ended. */
    private final class Mount implements Disk {
        private final Hook hook;
        private final IdentityHashMap<SimFile, Integer> openFiles = new IdentityHashMap<>();

        Mount(Hook hook) {
            this.hook = hook;
        }

        void beforeOperation(Operation operation, String path, int bytes) throws IOException {
            if (mount != this) {
                throw new IOException("the process is dead");
            }
            hook.beforeOperation(operation, path, bytes);
            if (mount != this) {
                throw new IOException("the process is dead");
            }
        }

        @Override
        public DiskFile open(String path, boolean create) throws IOException {
            beforeOperation(Operation.READ, path, 0);
            SimFile file = tree.file(path);
            if (file == null) {
                if (!create) {
                    throw new NoSuchFileException(path);
                }
                if (!tree.isDirectory(SimDirectoryTree.directoryOf(path))) {
                    throw new NoSuchFileException(path, null, "the directory does not exist");
                }
                beforeOperation(Operation.CHANGE, path, 0);
                file = new SimFile();
                tree.create(path, file);
            }
            return new Handle(this, path, file);
        }

        @Override
        public boolean exists(String path) throws IOException {
            beforeOperation(Operation.READ, path, 0);
            return tree.file(path) != null || tree.isDirectory(path);
        }

        @Override
        public boolean isDirectory(String path) throws IOException {
            beforeOperation(Operation.READ, path, 0);
            return tree.isDirectory(path);
        }

        @Override
        public List<String> list(String directory) throws IOException {
            beforeOperation(Operation.READ, directory, 0);
            return tree.list(directory);
        }

        @Override
        public void createDirectories(String directory) throws IOException {
            beforeOperation(Operation.CHANGE, directory, 0);
            tree.createDirectories(directory);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            beforeOperation(Operation.CHANGE, from, 0);
            SimFile file = tree.file(from);
            if (file == null) {
                throw new NoSuchFileException(from);
            }
            if (!tree.isDirectory(SimDirectoryTree.directoryOf(to))) {
                throw new NoSuchFileException(to, null, "the directory does not exist");
            }
            tree.rename(from, to, file);
        }

        @Override
        public void delete(String path) throws IOException {
            beforeOperation(Operation.CHANGE, path, 0);
            tree.delete(path);
        }

        @Override
        public void syncDirectory(String directory) throws IOException {
            beforeOperation(Operation.SYNC_DIRECTORY, directory, 0);
            syncCount++;
            tree.sync(directory);
        }

        @Override
        public long usableBytes() {
            return capacity == Long.MAX_VALUE ? capacity : Math.max(0, capacity - usedBytes());
        }

        @Override
        public AutoCloseable lock(String path) throws IOException {
            beforeOperation(Operation.CHANGE, path, 0);
            return () -> {};
        }
    }

    private final class Handle implements DiskFile {
        private final Mount owner;
        private final String path;
        private final SimFile file;
        private boolean closed;

        Handle(Mount owner, String path, SimFile file) {
            this.owner = owner;
            this.path = path;
            this.file = file;
            owner.openFiles.merge(file, 1, Integer::sum);
        }

        private void beforeOperation(Operation operation, int bytes) throws IOException {
            if (closed) {
                throw new IOException(path + " is closed");
            }
            owner.beforeOperation(operation, path, bytes);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            beforeOperation(Operation.READ, target.remaining());
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            beforeOperation(Operation.WRITE, source.remaining());
            long growth = position + source.remaining() - file.size();
            if (capacity != Long.MAX_VALUE && growth > 0 && usedBytes() + growth > capacity) {
                throw new IOException("No space left on device");
            }
            if (misdirectedWrites > 0 && file.size() > source.remaining()) {
                misdirectedWrites--;
                file.write(source, random.below(file.size() - source.remaining()));
            } else {
                file.write(source, position);
            }
        }

        @Override
        public void sync() throws IOException {
            try {
                beforeOperation(Operation.SYNC, 0);
            } catch (IOException e) {
                file.onSyncFailed();
                throw e;
            }
            syncCount++;
            file.sync();
        }

        @Override
        public long size() throws IOException {
            beforeOperation(Operation.READ, 0);
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            beforeOperation(Operation.CHANGE, 0);
            file.truncate(size);
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                owner.openFiles.computeIfPresent(file, (key, count) -> count == 1 ? null : count - 1);
            }
        }
    }
}
