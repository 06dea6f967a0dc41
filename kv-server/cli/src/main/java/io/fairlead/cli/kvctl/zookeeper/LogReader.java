package io.fairlead.cli.kvctl.zookeeper;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one transaction log file. ZooKeeper preallocates the file with zeros, so an incomplete record that
 * only zeros follow is a torn write, which was never acknowledged. Anything else that is unreadable is corruption.
 */
final class LogReader {
    private static final int MAGIC = 0x5A4B4C47; // "ZKLG" in ASCII
    private static final int FILE_HEADER_BYTES = 16;
    private static final int RECORD_HEADER_BYTES = 12;
    private static final byte END_OF_RECORD = 'B';

    private final InputStream in;
    private long offset = FILE_HEADER_BYTES;
    private boolean isTorn;

    LogReader(InputStream file) throws IOException {
        in = new BufferedInputStream(file, 64 << 10);
        byte[] header = in.readNBytes(FILE_HEADER_BYTES);
        if (header.length == FILE_HEADER_BYTES && ByteBuffer.wrap(header).getInt() != MAGIC) {
            throw new IOException("the file is not a ZooKeeper transaction log");
        }
    }

    /** Returns the next transaction; null at the end. */
    byte @Nullable [] next() throws IOException {
        ByteBuffer header = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(RECORD_HEADER_BYTES), RECORD_HEADER_BYTES));
        long expected = header.getLong();
        int length = header.getInt();
        if (length < 0 || length > JuteInput.MAX_LENGTH) {
            throw corruptRecordException("invalid length");
        }
        byte[] record = in.readNBytes(length);
        if (length > 0 && in.read() == END_OF_RECORD) {
            Adler32 checksum = new Adler32();
            checksum.update(record);
            if (checksum.getValue() != expected) {
                throw corruptRecordException("the checksum does not match");
            }
            offset += RECORD_HEADER_BYTES + length + 1;
            return record;
        }
        if (hasValidRecordPrefix(record, expected) || !consumeTrailingZeros()) {
            throw corruptRecordException("data follows an incomplete record");
        }
        isTorn = expected != 0 || length != 0;
        return null;
    }

    /** Whether the file ended with an incomplete record. */
    boolean endedWithTornWrite() {
        return isTorn;
    }

    /**
     * Returns whether a prefix of the bytes is a complete record. This detects a corrupt length field, which would
     * otherwise look like a torn write.
     */
    private static boolean hasValidRecordPrefix(byte[] record, long expected) {
        Adler32 checksum = new Adler32();
        for (byte next : record) {
            if (next == END_OF_RECORD && checksum.getValue() == expected) {
                return true;
            }
            checksum.update(next);
        }
        return false;
    }

    private boolean consumeTrailingZeros() throws IOException {
        byte[] zeros = new byte[64 << 10];
        byte[] chunk = new byte[zeros.length];
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            if (!Arrays.equals(chunk, 0, count, zeros, 0, count)) {
                return false;
            }
        }
        return true;
    }

    private IOException corruptRecordException(String reason) {
        return new IOException("corrupt record at offset " + offset + ": " + reason);
    }
}
