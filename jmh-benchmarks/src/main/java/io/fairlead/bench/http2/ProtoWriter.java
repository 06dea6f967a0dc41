package io.fairlead.bench.http2;

import java.io.ByteArrayOutputStream;

/** Writes the few protobuf fields that requests need, in the order of the calls. */
final class ProtoWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Writes a length-delimited field. */
    ProtoWriter writeBytes(int field, byte[] value) {
        writeVarint(((long) field << 3) | 2);
        writeVarint(value.length);
        out.writeBytes(value);
        return this;
    }

    /** Writes a nested message. */
    ProtoWriter writeMessage(int field, ProtoWriter value) {
        return writeBytes(field, value.toByteArray());
    }

    /** Writes an integer, enum or boolean field. A zero is written too, as a field in a oneof requires. */
    ProtoWriter writeNumber(int field, long value) {
        writeVarint((long) field << 3);
        writeVarint(value);
        return this;
    }

    private void writeVarint(long value) {
        long left = value;
        while ((left & ~0x7fL) != 0) {
            out.write((int) ((left & 0x7f) | 0x80));
            left >>>= 7;
        }
        out.write((int) left);
    }

    byte[] toByteArray() {
        return out.toByteArray();
    }
}
