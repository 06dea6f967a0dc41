package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The format in which members exchange a directory tree: {@code magic u32 | version u32 | item... | 0 u8 | crc32c of
 * all preceding bytes u64}, big-endian. An item is {@code 1 u8 | name | length u64 | contents}. Its name is a relative
 * path in length-prefixed modified UTF-8. A directory's name ends with a slash, and it precedes what it contains.
 */
public final class FileArchive {
    private static final byte[] HEADER = {'F', 'L', 'K', 'V', 0, 0, 0, 1};
    private static final byte ITEM = 1;
    private static final byte END = 0;
    private static final int CHUNK_BYTES = 64 << 10;

    private FileArchive() {}

    /** A file or directory of an archive. */
    record Item(String name, long length) {
        boolean isDirectory() {
            return name.endsWith("/");
        }

        byte[] encodeHeader() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(ITEM);
            out.writeUTF(name);
            out.writeLong(length);
            return bytes.toByteArray();
        }
    }

    /** Processes the contents of an item while an archive is read. */
    interface ItemReader {
        void read(Item item) throws IOException;
    }

    /** Returns whether a stream starts like an archive, without consuming it. */
    public static boolean isArchive(BufferedInputStream in) throws IOException {
        in.mark(HEADER.length);
        boolean matches = Arrays.equals(in.readNBytes(HEADER.length), HEADER);
        in.reset();
        return matches;
    }

    /** Writes a directory tree as an archive. */
    public static void pack(Disk disk, String directory, OutputStream out) throws IOException {
        pack(disk, directory, listItems(disk, directory), out, out);
        out.flush();
    }

    /** Writes an archive, with the files' bytes going to {@code contents} and all other bytes to {@code framing}. */
    static void pack(Disk disk, String directory, List<Item> items, OutputStream framing, OutputStream contents)
            throws IOException {
        CRC32C crc = new CRC32C();
        DataOutputStream out = new DataOutputStream(new CheckedOutputStream(framing, crc));
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        out.write(HEADER);
        for (Item item : items) {
            out.write(item.encodeHeader());
            if (item.length() > 0) {
                copyFile(
                        disk,
                        directory + "/" + item.name(),
                        item.length(),
                        chunk,
                        new CheckedOutputStream(contents, crc));
            }
        }
        out.writeByte(END);
        out.writeLong(crc.getValue());
    }

    private static void copyFile(Disk disk, String path, long length, ByteBuffer chunk, OutputStream out)
            throws IOException {
        try (DiskFile file = disk.open(path, false)) {
            for (long at = 0; at < length; at += chunk.limit()) {
                chunk.clear().limit((int) Math.min(chunk.capacity(), length - at));
                if (!DiskFiles.readFully(file, chunk, at).hasRemaining()) {
                    throw new EOFException("the checkpoint file " + path + " was truncated while it was read");
                }
                out.write(chunk.array(), chunk.arrayOffset(), chunk.limit());
            }
        }
    }

    /** Returns everything in a directory tree, in the order of an archive. */
    static List<Item> listItems(Disk disk, String directory) throws IOException {
        if (!disk.isDirectory(directory)) {
            throw new IOException("the checkpoint " + directory + " was not created, or is not a directory");
        }
        List<Item> items = new ArrayList<>();
        addItems(disk, directory, "", items);
        return items;
    }

    private static void addItems(Disk disk, String directory, String prefix, List<Item> items) throws IOException {
        for (String name : disk.list(directory)) {
            String path = resolve(disk, directory, name);
            if (disk.localPath(path).filter(Files::isSymbolicLink).isPresent()) {
                throw new IOException("the checkpoint contains the symbolic link " + path + "; use a hard link");
            }
            if (disk.isDirectory(path)) {
                items.add(new Item(prefix + name + "/", 0));
                addItems(disk, path, prefix + name + "/", items);
            } else {
                try (DiskFile file = disk.open(path, false)) {
                    items.add(new Item(prefix + name, file.size()));
                }
            }
        }
    }

    /** Creates the files of an archive in a directory, verifies them, and makes them durable. */
    public static void unpack(InputStream source, Disk disk, String directory) throws IOException {
        CRC32C crc = new CRC32C();
        DataInputStream in = new DataInputStream(new CheckedInputStream(source, crc));
        byte[] chunk = new byte[CHUNK_BYTES];
        Set<String> directories = new TreeSet<>(Set.of(directory));
        disk.createDirectories(directory);
        try {
            readItems(in, item -> {
                String name = item.name();
                String path =
                        resolve(disk, directory, item.isDirectory() ? name.substring(0, name.length() - 1) : name);
                if (!directories.contains(path.substring(0, path.lastIndexOf('/'))) || disk.exists(path)) {
                    throw new IOException("the snapshot contains a repeated or misplaced file name: " + name);
                }
                if (item.isDirectory()) {
                    disk.createDirectories(path);
                    directories.add(path);
                } else {
                    createFile(disk, path, item.length(), chunk, in);
                }
            });
            long actual = crc.getValue();
            if (in.readLong() != actual) {
                throw new IOException("the snapshot is corrupt: wrong checksum");
            }
        } catch (EOFException e) {
            throw new IOException("the snapshot is truncated", e);
        }
        for (String created : directories) {
            disk.syncDirectory(created);
        }
    }

    /** Reads an archive up to its checksum. {@code reader} consumes the contents of each item. */
    static void readItems(DataInputStream in, ItemReader reader) throws IOException {
        if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
            throw new IOException("the data is not a snapshot of files, or has an unsupported format version");
        }
        for (byte marker = in.readByte(); marker != END; marker = in.readByte()) {
            Item item = new Item(in.readUTF(), in.readLong());
            if (marker != ITEM || item.length() < 0 || (item.isDirectory() && item.length() > 0)) {
                throw new IOException("the snapshot is corrupt: invalid file header");
            }
            reader.read(item);
        }
    }

    private static void createFile(Disk disk, String path, long length, byte[] chunk, DataInputStream in)
            throws IOException {
        try (DiskFile file = disk.open(path, true)) {
            for (long at = 0; at < length; at += chunk.length) {
                if (at > 0 && at % SnapshotDirectory.SYNC_EVERY_BYTES == 0) {
                    file.sync();
                }
                int count = (int) Math.min(chunk.length, length - at);
                in.readFully(chunk, 0, count);
                file.write(ByteBuffer.wrap(chunk, 0, count), at);
            }
            file.sync();
        }
    }

    /** Returns the path of an item. Rejects a name that could lead out of the directory, or that this system lacks. */
    private static String resolve(Disk disk, String directory, String name) throws IOException {
        String path = directory + "/" + name;
        boolean valid = name.chars().noneMatch(each -> each == '\\' || Character.isISOControl(each))
                && Arrays.stream(name.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains);
        if (!valid) {
            throw new IOException("the snapshot contains an invalid file name: " + name.replaceAll("\\p{Cc}", "?"));
        }
        try {
            disk.localPath(path);
        } catch (InvalidPathException e) {
            throw new IOException("the snapshot contains a file name that this system does not support: " + name, e);
        }
        return path;
    }
}
