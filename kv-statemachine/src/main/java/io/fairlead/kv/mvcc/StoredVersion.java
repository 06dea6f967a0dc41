package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.wire.ProtoReader;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.Arrays;

/**
 * One version of a key, parsed in place from a serialized {@code mvccpb.KeyValue}. A scan reuses one instance for all
 * keys.
 *
 * <p><b>Threads:</b> one at a time. <b>Memory:</b> the contents are valid only until the next read.
 */
public final class StoredVersion {
    static final int KEY_FIELD = 1;
    static final int CREATE_FIELD = 2;
    static final int MOD_FIELD = 3;
    static final int VERSION_FIELD = 4;
    static final int VALUE_FIELD = 5;
    static final int LEASE_FIELD = 6;

    private final ProtoReader reader = new ProtoReader();
    private byte[] bytes = new byte[0];
    private int offset;
    private int length;
    private int keyOffset;
    private int keyLength;
    private int valueFieldFrom;
    private int valueFieldTo;
    private int valueOffset;
    private int valueLength;
    private long createRevision;
    private long modRevision;
    private long version;
    private long lease;
    private int sub;
    private boolean valueOmitted;

    /** Parses a serialized key-value without copying it, replacing the previous contents. */
    void parseFrom(byte[] source, int from, int size, int subRevision, boolean withoutValue) {
        bytes = source;
        offset = from;
        length = size;
        sub = subRevision;
        valueOmitted = withoutValue;
        keyOffset = from;
        keyLength = 0;
        valueOffset = from;
        valueLength = 0;
        valueFieldFrom = from + size;
        valueFieldTo = from + size;
        createRevision = 0;
        modRevision = 0;
        version = 0;
        lease = 0;
        reader.reset(source, from, size);
        int fieldFrom = from;
        while (reader.nextField()) {
            readField(fieldFrom);
            fieldFrom = reader.position();
        }
    }

    private void readField(int fieldFrom) {
        switch (reader.fieldNumber()) {
            case KEY_FIELD -> {
                keyOffset = reader.valueOffset();
                keyLength = reader.valueLength();
            }
            case CREATE_FIELD -> createRevision = reader.int64Value();
            case MOD_FIELD -> modRevision = reader.int64Value();
            case VERSION_FIELD -> version = reader.int64Value();
            case VALUE_FIELD -> {
                valueFieldFrom = fieldFrom;
                valueFieldTo = reader.position();
                valueOffset = reader.valueOffset();
                valueLength = reader.valueLength();
            }
            case LEASE_FIELD -> lease = reader.int64Value();
            default -> {}
        }
    }

    /** The revision that created the key. */
    public long createRevision() {
        return createRevision;
    }

    /** The revision that made this version. */
    public long modRevision() {
        return modRevision;
    }

    /** Returns the sub-revision: the position of this change within its revision. */
    public int subRevision() {
        return sub;
    }

    /** How often the key was put since its creation. */
    public long version() {
        return version;
    }

    /** The lease that the key is attached to; 0 for none. */
    public long lease() {
        return lease;
    }

    /** A copy of the key. */
    public byte[] key() {
        return Arrays.copyOfRange(bytes, keyOffset, keyOffset + keyLength);
    }

    /** A copy of the value. */
    public byte[] value() {
        return Arrays.copyOfRange(bytes, valueOffset, valueOffset + valueLength);
    }

    public int valueLength() {
        return valueLength;
    }

    /** Returns the serialized size of the key-value, with or without the value. */
    int serializedSize(boolean withValue) {
        return withValue ? length : length - (valueFieldTo - valueFieldFrom);
    }

    /** A copy of the serialized key-value. */
    public byte[] toBytes() {
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }

    /** Returns a copy of this version as a protobuf message. The value must have been read. */
    public KeyValue toMessage() {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(bytes, keyOffset, keyLength))
                .setValue(valueLength == 0 ? ByteString.EMPTY : ByteString.copyFrom(bytes, valueOffset, valueLength))
                .setCreateRevision(createRevision)
                .setModRevision(modRevision)
                .setVersion(version)
                .setLease(lease)
                .build();
    }

    /** Compares this key with another, as unsigned bytes. */
    public int compareKey(byte[] other) {
        return Arrays.compareUnsigned(bytes, keyOffset, keyOffset + keyLength, other, 0, other.length);
    }

    /** Compares this value with another, as unsigned bytes. */
    public int compareValue(byte[] other) {
        return Arrays.compareUnsigned(bytes, valueOffset, valueOffset + valueLength, other, 0, other.length);
    }

    /** Writes the key-value as an embedded message. */
    public void writeTo(ProtoWriter out, int field, boolean withValue) {
        if (withValue) {
            out.writeMessage(field, bytes, offset, length);
            return;
        }
        int before = valueFieldFrom - offset;
        int after = offset + length - valueFieldTo;
        out.writeMessageHeader(field, before + after);
        out.writeRaw(bytes, offset, before);
        out.writeRaw(bytes, valueFieldTo, after);
    }

    boolean isValueOmitted() {
        return valueOmitted;
    }

    boolean isKeyBeforeRangeEnd(KeyRange range) {
        return range.endsAfter(bytes, keyOffset, keyLength);
    }
}
