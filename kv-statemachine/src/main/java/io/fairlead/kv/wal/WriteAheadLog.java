package io.fairlead.kv.wal;

import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.kv.wire.ProtoReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the write-ahead log of a stopped etcd member.
 *
 * <p>The log is a directory of files named {@code SEQUENCE-INDEX.wal}. Each record has an 8-byte little-endian length,
 * whose top byte gives the padding, and a {@code walpb.Record} with a type, a running checksum and data. Zeros follow
 * the last record. An entry replaces all earlier entries with the same or a higher index.
 *
 * <p><b>Memory:</b> the returned entries.
 */
public final class WriteAheadLog {
    private static final int ENTRY = 2;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;

    /** The disk sector size. An all-zero sector inside a record indicates a torn write. */
    private static final int SECTOR_BYTES = 512;

    private static final int PREFIX_BYTES = 8;
    private static final long LENGTH_MASK = (1L << 56) - 1;

    private final List<Path> files;
    private final long afterIndex;
    private final List<EtcdLogEntry> entries = new ArrayList<>();
    private final RunningChecksum checksum = new RunningChecksum();
    private long newestSnapshot;

    private WriteAheadLog(List<Path> files, long afterIndex) {
        this.files = files;
        this.afterIndex = afterIndex;
    }

    private static final class LogRecord {
        private int type;
        private int checksum;
        private byte[] data = {};
    }

    /**
     * Reads the consecutive entries after an index. This includes entries that the member did not know to be committed,
     * because they may have been acknowledged to a client.
     *
     * @param directory {@code member/wal}
     * @throws IOException if the log is corrupt, or does not reach back to that index
     */
    public static List<EtcdLogEntry> readEntriesAfter(long index, Path directory) throws IOException {
        return new WriteAheadLog(listLogFiles(directory), index).readAllFiles();
    }

    private static List<Path> listLogFiles(Path directory) throws IOException {
        try (Stream<Path> listed = Files.list(directory)) {
            List<Path> files = listed.filter(file -> file.toString().endsWith(".wal"))
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                throw new IOException(directory + " contains no etcd write-ahead log (.wal) files");
            }
            return files;
        }
    }

    /** Throws if a running etcd member holds the lock on the newest log file. */
    public static void requireNotLockedByEtcd(Path directory) throws IOException {
        List<Path> files = listLogFiles(directory);
        Path newest = files.get(files.size() - 1);
        try (FileChannel channel = FileChannel.open(newest, StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            if (lock == null) {
                throw new IOException("a running etcd member has locked " + newest
                        + ": stop the member, or restore from a snapshot of it");
            }
        }
    }

    private List<EtcdLogEntry> readAllFiles() throws IOException {
        for (Path file : files) {
            readFile(file);
        }
        if (newestSnapshot > lastIndex()) {
            throw missingEntriesError(newestSnapshot);
        }
        return entries;
    }

    private long lastIndex() {
        return entries.isEmpty() ? afterIndex : entries.get(entries.size() - 1).index();
    }

    private static IOException missingEntriesError(long next) {
        return new IOException("the etcd database has not reached entry " + next
                + ", where its log continues: start that etcd member again, and stop it once it serves requests");
    }

    private void readFile(Path file) throws IOException {
        boolean isLast = file.equals(files.get(files.size() - 1));
        long length = Files.size(file);
        long offset = 0;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            while (offset + PREFIX_BYTES <= length) {
                long prefix = Long.reverseBytes(in.readLong());
                if (prefix == 0) {
                    return;
                }
                long recordBytes = prefix & LENGTH_MASK;
                int padding = prefix < 0 ? (int) (prefix >>> 56) & 7 : 0;
                offset += PREFIX_BYTES;
                if (recordBytes + padding > length - offset) {
                    throw new EOFException("truncated record of " + recordBytes + " bytes at offset " + offset);
                }
                byte[] bytes = in.readNBytes((int) recordBytes);
                in.skipNBytes(padding);
                if (!processRecord(bytes)) {
                    if (isLast && isTornWrite(bytes, offset)) {
                        return;
                    }
                    throw new IOException(file + " is corrupt: the record at offset " + offset
                            + " is malformed or has a wrong checksum");
                }
                offset += recordBytes + padding;
            }
        } catch (EOFException e) {
            if (!isLast) {
                throw new IOException(file + " is corrupt: it ends in the middle of a record", e);
            }
        }
    }

    /** Processes one log record. Returns false if it is malformed or has a wrong checksum. */
    private boolean processRecord(byte[] bytes) throws IOException {
        try {
            LogRecord found = parseRecord(bytes);
            if (found.type == CHECKSUM) {
                boolean isFirst = checksum.value() == 0;
                if (!isFirst && checksum.value() != found.checksum) {
                    return false;
                }
                checksum.resumeFrom(found.checksum);
                return true;
            }
            int before = checksum.value();
            checksum.update(found.data);
            if (checksum.value() != found.checksum) {
                checksum.resumeFrom(before);
                return false;
            }
            if (found.type == ENTRY) {
                appendOrReplaceEntry(parseEntry(found.data));
            } else if (found.type == SNAPSHOT) {
                newestSnapshot = Math.max(newestSnapshot, readInt64Field(found.data, 1));
            }
            return true;
        } catch (MalformedMessageException e) {
            return false;
        }
    }

    private void appendOrReplaceEntry(EtcdLogEntry entry) throws IOException {
        if (entry.index() <= afterIndex) {
            entries.clear();
            return;
        }
        if (entry.index() > lastIndex() + 1) {
            throw missingEntriesError(entry.index());
        }
        entries.subList((int) (entry.index() - afterIndex - 1), entries.size()).clear();
        entries.add(entry);
    }

    private static boolean isTornWrite(byte[] bytes, long offset) {
        int from = 0;
        while (from < bytes.length) {
            int to = (int) Math.min(bytes.length, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
            if (Arrays.equals(bytes, from, to, new byte[to - from], 0, to - from)) {
                return true;
            }
            from = to;
        }
        return false;
    }

    private static LogRecord parseRecord(byte[] bytes) {
        ProtoReader fields = newFieldReader(bytes);
        LogRecord found = new LogRecord();
        while (fields.nextField()) {
            switch (fields.fieldNumber()) {
                case 1 -> found.type = (int) fields.int64Value();
                case 2 -> found.checksum = (int) fields.int64Value();
                case 3 ->
                    found.data = Arrays.copyOfRange(
                            bytes, fields.valueOffset(), fields.valueOffset() + fields.valueLength());
                default -> {}
            }
        }
        return found;
    }

    private static EtcdLogEntry parseEntry(byte[] bytes) {
        ProtoReader fields = newFieldReader(bytes);
        byte[] data = {};
        while (fields.nextField()) {
            if (fields.fieldNumber() == 4) {
                data = Arrays.copyOfRange(bytes, fields.valueOffset(), fields.valueOffset() + fields.valueLength());
            }
        }
        return new EtcdLogEntry(
                readInt64Field(bytes, 3), readInt64Field(bytes, 2), readInt64Field(bytes, 1) == 0, data);
    }

    private static long readInt64Field(byte[] message, int field) {
        ProtoReader fields = newFieldReader(message);
        long value = 0;
        while (fields.nextField()) {
            value = fields.fieldNumber() == field ? fields.int64Value() : value;
        }
        return value;
    }

    private static ProtoReader newFieldReader(byte[] message) {
        ProtoReader fields = new ProtoReader();
        fields.reset(message, 0, message.length);
        return fields;
    }
}
