package io.fairlead.raft.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** Serializes the session table, as a whole or row by row. <b>Threads:</b> any; immutable. */
final class SessionTableCodec<R> {
    private static final int CHUNK_BYTES = 8 << 10;

    private final ResultCodec<R> codec;

    SessionTableCodec(ResultCodec<R> codec) {
        this.codec = codec;
    }

    /** Serializes one value. */
    interface ValueWriter {
        /** Writes the value to {@code out}. */
        void writeTo(DataOutput out) throws IOException;
    }

    static byte[] toBytes(ValueWriter writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Only the result codec can throw this, since the stream is in memory.
        }
        return bytes.toByteArray();
    }

    static DataInput asDataInput(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    /** Writes the whole session table, which must not change during the call. */
    void writeTable(SessionTable<R> table, DataOutput out) throws IOException {
        writeTime(table.logTime(), out);
        out.writeInt(table.size());
        for (SessionRecord<R> session : table.sessionsInLruOrder()) {
            out.writeLong(session.id());
            writeSession(session, out);
            out.writeInt(session.results().size());
            for (CachedResult<R> answer : session.results()) {
                byte[] result = toBytes(to -> writeResult(answer, to));
                out.writeLong(answer.sequence());
                out.writeInt(result.length);
                out.write(result);
            }
        }
    }

    /** Reads a serialized session table into {@code table}, which must be empty. */
    void readTable(SessionTable<R> table, DataInput in) throws IOException {
        readTime(table.logTime(), in);
        for (int sessions = in.readInt(); sessions > 0; sessions--) {
            SessionRecord<R> session = readSession(in.readLong(), in);
            for (int answers = in.readInt(); answers > 0; answers--) {
                long sequence = in.readLong();
                session.cacheResult(readResult(sequence, asDataInput(readBytes(in))));
            }
            table.add(session);
        }
    }

    /** Reads a length-prefixed array. The array grows as data arrives, so a corrupt length cannot exhaust the heap. */
    private static byte[] readBytes(DataInput in) throws IOException {
        int length = in.readInt();
        byte[] bytes = {};
        while (bytes.length < length) {
            int bytesRead = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * bytesRead + CHUNK_BYTES));
            in.readFully(bytes, bytesRead, bytes.length - bytesRead);
        }
        return bytes;
    }

    void writeTime(LogTime time, DataOutput out) throws IOException {
        out.writeLong(time.term());
        out.writeLong(time.readingNanos());
        out.writeLong(time.nowNanos());
    }

    void readTime(LogTime time, DataInput in) throws IOException {
        time.reset(in.readLong(), in.readLong(), in.readLong());
    }

    void writeSession(SessionRecord<R> session, DataOutput out) throws IOException {
        out.writeLong(session.timeoutNanos());
        out.writeInt(session.maxResults());
        out.writeLong(session.firstUnanswered());
        out.writeLong(session.lastUsedNanos());
        out.writeLong(session.lastUsedIndex());
    }

    SessionRecord<R> readSession(long id, DataInput in) throws IOException {
        return new SessionRecord<>(id, in.readLong(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
    }

    void writeResult(CachedResult<R> answer, DataOutput out) throws IOException {
        codec.write(answer.value(), out);
    }

    CachedResult<R> readResult(long sequence, DataInput in) throws IOException {
        return new CachedResult<>(sequence, codec.read(in));
    }
}
