package io.fairlead.kv.wal;

import io.fairlead.kv.wire.ProtoWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes one write-ahead log file in etcd's format, padded with zeros after the last record. */
final class LogWriter {
    private static final int FREE_BYTES = 4096;

    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final RunningChecksum checksum;

    /** Starts a file that continues the running checksum of the previous file. */
    LogWriter(RunningChecksum checksum) {
        this.checksum = checksum;
        appendRecord(4, new byte[0]);
    }

    LogWriter appendEntry(long index, String data) {
        ProtoWriter entry = new ProtoWriter(32);
        entry.writeInt64(2, 1);
        entry.writeInt64(3, index);
        byte[] bytes = data.getBytes(StandardCharsets.UTF_8);
        entry.writeMessage(4, bytes, 0, bytes.length);
        return appendRecord(2, entry.toByteArray());
    }

    LogWriter appendSnapshot(long index) {
        ProtoWriter snapshot = new ProtoWriter(8);
        snapshot.writeInt64(1, index);
        return appendRecord(5, snapshot.toByteArray());
    }

    private LogWriter appendRecord(int type, byte[] data) {
        checksum.update(data);
        ProtoWriter out = new ProtoWriter(32);
        out.writeInt64(1, type);
        out.writeInt64(2, Integer.toUnsignedLong(checksum.value()));
        out.writeMessage(3, data, 0, data.length);
        byte[] bytes = out.toByteArray();
        int padding = -bytes.length & 7;
        long prefix = padding == 0 ? bytes.length : bytes.length | (0x80L | padding) << 56;
        file.writeBytes(ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(prefix)
                .array());
        file.writeBytes(bytes);
        file.writeBytes(new byte[padding]);
        return this;
    }

    int length() {
        return file.size();
    }

    void save(Path path) throws IOException {
        file.writeBytes(new byte[FREE_BYTES]);
        Files.write(path, file.toByteArray());
    }
}
