package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.server.service.configcenter.ConfigException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipEntry;

/**
 * Reads a ZIP file in memory by its central directory. The JDK's stream reader does not notice a file that was cut off,
 * cannot go back to an entry, and needs one charset for all names; its {@code ZipFile} needs a file on disk.
 *
 * <p><b>Threads:</b> any; immutable.
 */
final class ZipDirectory {
    private static final int END = 0x06054b50;
    private static final int END_64 = 0x06064b50;
    private static final int HEADER = 0x02014b50;
    private static final int END_BYTES = 22;
    private static final int HEADER_BYTES = 46;
    private static final int LOCAL_HEADER_BYTES = 30;
    private static final int ENCRYPTED_FLAG = 1;
    private static final int EXTRA_ZIP_64 = 1;
    private static final int EXTRA_UNICODE_NAME = 0x7075;
    private static final int MAX_NAME_BYTES = 4096;

    private final ByteBuffer zip;

    /**
     * A file or folder.
     *
     * @param path with forward slashes
     * @param isGuessed whether the name is not in UTF-8, and was read as GBK
     * @param header the position of its record in the directory
     */
    record Entry(String path, boolean isGuessed, int size, int packedSize, int localHeader, int header) {}

    ZipDirectory(byte[] archive) {
        zip = ByteBuffer.wrap(archive).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Passes on all entries in order, or throws a {@link ConfigException}. */
    void forEach(Consumer<Entry> visitor) {
        try {
            int end = findLast(END, zip.limit() - END_BYTES);
            long count = u16(end + 10);
            int at = zip.getInt(end + 16);
            if (at == -1 || count == 0xFFFF) {
                int end64 = findLast(END_64, end);
                count = zip.getLong(end64 + 32);
                at = Math.toIntExact(zip.getLong(end64 + 48));
            }
            ArchiveLimits.FILES.check(count);
            for (int i = 0; i < count; i++) {
                visitor.accept(entry(at));
                at += HEADER_BYTES + u16(at + 28) + u16(at + 30) + u16(at + 32);
            }
        } catch (IndexOutOfBoundsException | ArithmeticException e) {
            throw corrupt("its directory");
        }
    }

    private int findLast(int signature, int from) {
        for (int at = from; at >= Math.max(0, from - 0xFFFF); at--) {
            if (zip.getInt(at) == signature) {
                return at;
            }
        }
        throw ConfigException.invalid("invalid Nacos export: the body is not a zip archive, or its end is missing;"
                + " with curl, send the file with --data-binary or -F");
    }

    private Entry entry(int at) {
        if (zip.getInt(at) != HEADER || u16(at + 28) > MAX_NAME_BYTES) {
            throw corrupt("its directory");
        }
        ByteString name = ByteString.copyFrom(zip.array(), at + HEADER_BYTES, u16(at + 28));
        int[] numbers = {zip.getInt(at + 24), zip.getInt(at + 20), zip.getInt(at + 42)};
        int extra = at + HEADER_BYTES + name.size();
        for (int end = extra + u16(at + 30); extra + 4 <= end; extra += 4 + u16(extra + 2)) {
            int length = u16(extra + 2);
            if (u16(extra) == EXTRA_UNICODE_NAME && length > 5 && length <= MAX_NAME_BYTES) {
                name = ByteString.copyFrom(zip.array(), extra + 9, length - 5);
            } else if (u16(extra) == EXTRA_ZIP_64) {
                int next = extra + 4;
                for (int i = 0; i < numbers.length; i++) {
                    if (numbers[i] == -1) {
                        numbers[i] = Math.toIntExact(zip.getLong(next));
                        next += Long.BYTES;
                    }
                }
            }
        }
        ArchiveLimits.BYTES.check(Integer.toUnsignedLong(numbers[0]));
        // Windows writes names in the system's code page. In GBK, a backslash can be the second half of a character.
        boolean isGuessed = !name.isValidUtf8();
        String path = name.toString(isGuessed ? Charset.forName("GBK") : UTF_8).replace('\\', '/');
        return new Entry(path, isGuessed, numbers[0], numbers[1], numbers[2], at);
    }

    /** Unpacks a file and verifies its checksum. The caller has checked its size. */
    byte[] read(Entry entry) {
        int method = u16(entry.header + 10);
        if ((u16(entry.header + 8) & ENCRYPTED_FLAG) != 0) {
            throw ConfigException.invalid("the file is encrypted; pack the archive without a password");
        }
        if (method != ZipEntry.STORED && method != ZipEntry.DEFLATED) {
            throw ConfigException.invalid(
                    "compression method " + method + " is not supported; pack the archive with Deflate");
        }
        byte[] file = new byte[entry.size];
        Inflater inflater = new Inflater(true);
        try {
            int local = entry.localHeader;
            ByteBuffer packed =
                    zip.slice(local + LOCAL_HEADER_BYTES + u16(local + 26) + u16(local + 28), entry.packedSize);
            if (method == ZipEntry.STORED) {
                packed.get(0, file);
            } else {
                inflater.setInput(packed);
                inflater.inflate(file);
            }
        } catch (IndexOutOfBoundsException | DataFormatException e) {
            throw corrupt("this file");
        } finally {
            inflater.end();
        }
        CRC32 checksum = new CRC32();
        checksum.update(file);
        if ((int) checksum.getValue() != zip.getInt(entry.header + 16)) {
            throw corrupt("this file");
        }
        return file;
    }

    private int u16(int at) {
        return Short.toUnsignedInt(zip.getShort(at));
    }

    private static ConfigException corrupt(String part) {
        return ConfigException.invalid("cannot read the zip archive: " + part + " is corrupt");
    }
}
