package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An in-memory disk that simulates power loss by discarding unsynced data and unsynced directory changes. It also
 * tracks open files.
 *
 * <p><b>Threads:</b> not thread-safe.
 */
final class PowerLossDisk implements Disk {
    /** A hook that runs before each disk operation, such as {@code "sync log/spare"}, and can make it fail. */
    interface Fault {
        void setOperationHook(String operation) throws IOException;
    }

    private final Map<String, Content> names = new TreeMap<>();
    private final Map<String, Content> durableNames = new TreeMap<>();
    private final Set<String> directories = new TreeSet<>(Set.of(""));
    private final List<String> open = new ArrayList<>();
    private final List<String> operations = new ArrayList<>();
    private Fault fault = operation -> {};
    private int maxReadBytes = Integer.MAX_VALUE;
    private boolean nextReadIsEmpty;
    private ByteBuffer lastWriteBuffer = ByteBuffer.allocate(0);

    private static final class Content {
        private byte[] bytes = new byte[0];
        private byte[] durable = new byte[0];
    }

    /** Returns the source buffer of the most recent write. */
    ByteBuffer lastWriteBuffer() {
        return lastWriteBuffer;
    }

    /** Discards all unsynced changes and forgets all open files, as a power loss would. */
    void simulatePowerLoss() {
        names.clear();
        names.putAll(durableNames);
        names.values().forEach(content -> content.bytes = content.durable.clone());
        open.clear();
        fault = operation -> {};
    }

    /** Sets the hook that runs before each disk operation. */
    void setOperationHook(Fault hook) {
        fault = hook;
    }

    /** Fails the next operation whose description starts with the given prefix. */
    void failNextMatchingOperation(String prefix) {
        fault = operation -> {
            if (operation.startsWith(prefix)) {
                fault = any -> {};
                throw new IOException("Input/output error");
            }
        };
    }

    /** Lets the next {@code count} operations succeed and fails all later ones. Reads are exempt. */
    void failAfterOperationCount(int count) {
        int[] left = {count};
        fault = operation -> {
            if (!operation.startsWith("read ") && left[0]-- <= 0) {
                throw new IOException("Input/output error");
            }
        };
    }

    /** Limits the number of bytes that each read returns, to simulate short reads. */
    void limitReadSize(int bytes) {
        maxReadBytes = bytes;
    }

    /** Makes the next read return zero bytes although the file has more data. */
    void makeNextReadEmpty() {
        nextReadIsEmpty = true;
    }

    /** Returns the modifying and sync operations since the previous call, in order. */
    List<String> drainRecordedOperations() {
        List<String> since = List.copyOf(operations);
        operations.clear();
        return since;
    }

    /** Returns the paths of all open files. */
    List<String> openFilePaths() {
        return open.stream().sorted().toList();
    }

    /** Returns a copy of a file's contents. */
    byte[] readFileBytes(String path) throws IOException {
        return requireFileContent(path).bytes.clone();
    }

    /** Durably replaces a file's contents, even if the file is open. */
    void replaceFileContents(String path, byte[] bytes) {
        Content content = names.computeIfAbsent(path, name -> new Content());
        content.bytes = bytes.clone();
        content.durable = bytes.clone();
        durableNames.put(path, content);
    }

    /** Durably deletes all files. */
    void wipe() {
        names.clear();
        durableNames.clear();
    }

    /** Flips the lowest bit of the byte at {@code offset}. */
    void flipBit(String path, int offset) throws IOException {
        byte[] bytes = readFileBytes(path);
        bytes[offset] ^= 1;
        replaceFileContents(path, bytes);
    }

    private Content requireFileContent(String path) throws IOException {
        Content content = names.get(path);
        if (content == null) {
            throw new NoSuchFileException(path);
        }
        return content;
    }

    private void recordOperation(String operation) throws IOException {
        fault.setOperationHook(operation);
        operations.add(operation);
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        if (create && !names.containsKey(path)) {
            if (!directories.contains(directoryOf(path))) {
                throw new NoSuchFileException(path);
            }
            recordOperation("create " + path);
            names.put(path, new Content());
        }
        fault.setOperationHook("open " + path);
        Content content = requireFileContent(path);
        open.add(path);
        return new OpenFile(path, content);
    }

    private final class OpenFile implements DiskFile {
        private final String path;
        private final Content content;
        private boolean closed;

        OpenFile(String path, Content content) {
            this.path = path;
            this.content = content;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            fault.setOperationHook("read " + path);
            checkOpen();
            if (position >= content.bytes.length) {
                return -1;
            }
            int wanted = nextReadIsEmpty ? 0 : Math.min(target.remaining(), maxReadBytes);
            nextReadIsEmpty = false;
            int count = (int) Math.min(wanted, content.bytes.length - position);
            target.put(content.bytes, (int) position, count);
            return count;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            checkOpen();
            recordOperation("write " + path);
            lastWriteBuffer = source;
            int count = source.remaining();
            if (position + count > content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, (int) position + count);
            }
            source.get(content.bytes, (int) position, count);
        }

        @Override
        public void sync() throws IOException {
            checkOpen();
            recordOperation("sync " + path);
            content.durable = content.bytes.clone();
        }

        @Override
        public long size() throws IOException {
            checkOpen();
            return content.bytes.length;
        }

        @Override
        public void truncate(long size) throws IOException {
            checkOpen();
            recordOperation("truncate " + path);
            content.bytes = Arrays.copyOf(content.bytes, (int) Math.min(size, content.bytes.length));
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                open.remove(path);
            }
        }

        private void checkOpen() throws IOException {
            if (closed) {
                throw new java.nio.channels.ClosedChannelException();
            }
        }
    }

    @Override
    public boolean exists(String path) {
        return names.containsKey(path);
    }

    @Override
    public List<String> list(String directory) {
        return names.keySet().stream()
                .filter(path -> directoryOf(path).equals(directory))
                .map(path -> directory.isEmpty() ? path : path.substring(directory.length() + 1))
                .toList();
    }

    private static String directoryOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    @Override
    public void createDirectories(String directory) {
        directories.add(directory);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Content content = requireFileContent(from);
        recordOperation("rename " + from + " " + to);
        names.remove(from);
        names.put(to, content);
    }

    @Override
    public void delete(String path) throws IOException {
        if (names.containsKey(path)) {
            recordOperation("delete " + path);
            names.remove(path);
        }
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        recordOperation("sync directory " + directory);
        durableNames.keySet().removeIf(path -> directoryOf(path).equals(directory));
        names.forEach((path, content) -> {
            if (directoryOf(path).equals(directory)) {
                durableNames.put(path, content);
            }
        });
    }

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public AutoCloseable lock(String path) {
        return () -> {};
    }
}
