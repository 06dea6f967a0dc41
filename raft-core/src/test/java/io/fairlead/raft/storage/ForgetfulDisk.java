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
 * A disk in memory that keeps no more than it must: when the power fails, bytes that were not synced are gone, and so are
 * names whose directory was not synced. It also knows which files were left open.
 *
 * <p><b>Threads:</b> one.
 */
final class ForgetfulDisk implements Disk {
    /** Is told of each operation before it is done, such as {@code "sync log/spare"}, and may fail it. */
    interface Fault {
        void before(String operation) throws IOException;
    }

    private final Map<String, Content> names = new TreeMap<>();
    private final Map<String, Content> durableNames = new TreeMap<>();
    private final Set<String> directories = new TreeSet<>(Set.of(""));
    private final List<String> open = new ArrayList<>();
    private final List<String> operations = new ArrayList<>();
    private Fault fault = operation -> {};
    private int readsAtMost = Integer.MAX_VALUE;
    private boolean readsNothing;
    private ByteBuffer lastSource = ByteBuffer.allocate(0);

    private static final class Content {
        private byte[] bytes = new byte[0];
        private byte[] durable = new byte[0];
    }

    /** The buffer that the newest write came from. */
    ByteBuffer lastSource() {
        return lastSource;
    }

    /** Everything that was not made durable is gone; whoever had a file open is gone too. */
    void losePower() {
        names.clear();
        names.putAll(durableNames);
        names.values().forEach(content -> content.bytes = content.durable.clone());
        open.clear();
        fault = operation -> {};
    }

    /** Does something before each operation from now on. */
    void before(Fault what) {
        fault = what;
    }

    /** From now on, the first operation that begins like this fails. */
    void failOnce(String beginning) {
        fault = operation -> {
            if (operation.startsWith(beginning)) {
                fault = any -> {};
                throw new IOException("Input/output error");
            }
        };
    }

    /** So many operations succeed from now on, and none after them. */
    void failAfter(int count) {
        int[] left = {count};
        fault = operation -> {
            if (!operation.startsWith("read ") && left[0]-- <= 0) {
                throw new IOException("Input/output error");
            }
        };
    }

    /** Reads return so many bytes at a time, as a disk may. */
    void readsAtMost(int bytes) {
        readsAtMost = bytes;
    }

    /** The next read returns no byte, though the file goes on. */
    void readsNothingOnce() {
        readsNothing = true;
    }

    /** What was changed and synced since the last call, in order. */
    List<String> operations() {
        List<String> since = List.copyOf(operations);
        operations.clear();
        return since;
    }

    /** The files that somebody has open. */
    List<String> open() {
        return open.stream().sorted().toList();
    }

    /** What a file contains. */
    byte[] bytes(String path) throws IOException {
        return find(path).bytes.clone();
    }

    /** Gives a file these bytes, durably, whoever has it open. */
    void put(String path, byte[] bytes) {
        Content content = names.computeIfAbsent(path, name -> new Content());
        content.bytes = bytes.clone();
        content.durable = bytes.clone();
        durableNames.put(path, content);
    }

    /** Takes all files away, durably. */
    void wipe() {
        names.clear();
        durableNames.clear();
    }

    /** Turns one bit of a file. */
    void flipBit(String path, int offset) throws IOException {
        byte[] bytes = bytes(path);
        bytes[offset] ^= 1;
        put(path, bytes);
    }

    private Content find(String path) throws IOException {
        Content content = names.get(path);
        if (content == null) {
            throw new NoSuchFileException(path);
        }
        return content;
    }

    private void does(String operation) throws IOException {
        fault.before(operation);
        operations.add(operation);
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        if (create && !names.containsKey(path)) {
            if (!directories.contains(directoryOf(path))) {
                throw new NoSuchFileException(path);
            }
            does("create " + path);
            names.put(path, new Content());
        }
        fault.before("open " + path);
        Content content = find(path);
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
            fault.before("read " + path);
            checkOpen();
            if (position >= content.bytes.length) {
                return -1;
            }
            int wanted = readsNothing ? 0 : Math.min(target.remaining(), readsAtMost);
            readsNothing = false;
            int count = (int) Math.min(wanted, content.bytes.length - position);
            target.put(content.bytes, (int) position, count);
            return count;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            checkOpen();
            does("write " + path);
            lastSource = source;
            int count = source.remaining();
            if (position + count > content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, (int) position + count);
            }
            source.get(content.bytes, (int) position, count);
        }

        @Override
        public void sync() throws IOException {
            checkOpen();
            does("sync " + path);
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
            does("truncate " + path);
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
        Content content = find(from);
        does("rename " + from + " " + to);
        names.remove(from);
        names.put(to, content);
    }

    @Override
    public void delete(String path) throws IOException {
        if (names.containsKey(path)) {
            does("delete " + path);
            names.remove(path);
        }
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        does("sync directory " + directory);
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
