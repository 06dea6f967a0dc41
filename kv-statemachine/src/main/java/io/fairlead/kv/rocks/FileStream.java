package io.fairlead.kv.rocks;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Serializes a directory of files as one stream. The stream starts with a magic number and a format version (4 bytes
 * each). Each file has a marker byte 1, its name (length-prefixed modified UTF-8), its length (8) and its contents. A
 * marker byte 0 and the CRC32C of all preceding bytes (8) end the stream. Integers are big-endian.
 */
public final class FileStream {
    private static final int MAGIC = 0x464C4B56; // "FLKV" in ASCII.
    private static final int FORMAT = 1;
    private static final int FILE = 1;
    private static final int END = 0;
    private static final int CHUNK_BYTES = 256 << 10;

    private FileStream() {}

    /** Writes a directory's files, in the order of their names. */
    public static void archiveDirectory(Path directory, OutputStream target) throws IOException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(directory)) {
            files = entries.filter(Files::isRegularFile).sorted().toList();
        }
        CheckedOutputStream checked = new CheckedOutputStream(target, new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(MAGIC);
        out.writeInt(FORMAT);
        byte[] chunk = new byte[CHUNK_BYTES];
        for (Path file : files) {
            long length = Files.size(file);
            out.writeByte(FILE);
            out.writeUTF(file.getFileName().toString());
            out.writeLong(length);
            try (InputStream in = Files.newInputStream(file)) {
                copy(in, length, chunk, out);
            }
        }
        out.writeByte(END);
        out.flush();
        out.writeLong(checked.getChecksum().getValue());
        out.flush();
    }

    /** Writes the files of a stream into a directory and makes their bytes durable. */
    public static void extractToDirectory(InputStream source, Path directory) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(source, new CRC32C());
        DataInputStream in = new DataInputStream(checked);
        if (in.readInt() != MAGIC || in.readInt() != FORMAT) {
            throw new IOException("the data is not a store snapshot, or has an unsupported format version");
        }
        byte[] chunk = new byte[CHUNK_BYTES];
        while (in.readByte() == FILE) {
            String name = in.readUTF();
            if (!name.matches("[\\w-][\\w.-]*")) {
                throw new IOException("the snapshot contains an invalid file name: " + name);
            }
            Path file = directory.resolve(name);
            try (OutputStream out = Files.newOutputStream(file)) {
                copy(in, in.readLong(), chunk, out);
            }
            Directories.syncFile(file);
        }
        long actual = checked.getChecksum().getValue();
        if (in.readLong() != actual) {
            throw new IOException("snapshot checksum mismatch: the snapshot of the store is corrupt");
        }
    }

    private static void copy(InputStream in, long length, byte[] chunk, OutputStream out) throws IOException {
        long left = length;
        while (left > 0) {
            int count = in.read(chunk, 0, (int) Math.min(chunk.length, left));
            if (count < 0) {
                throw new EOFException("a snapshot file is truncated: " + left + " bytes are missing");
            }
            out.write(chunk, 0, count);
            left -= count;
        }
    }
}
