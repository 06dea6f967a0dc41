package io.fairlead.kv.wire;

/**
 * Iterates over the fields of a protobuf message in an array.
 *
 * <p><b>Threads:</b> one at a time. <b>Failure:</b> throws {@link MalformedMessageException} on invalid input.
 */
public final class ProtoReader {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;

    private byte[] bytes = new byte[0];
    private int position;
    private int end;
    private int field;
    private int wireType;
    private long number;
    private int offset;
    private int length;

    /** Positions the reader before the first field of a message. */
    public void reset(byte[] source, int from, int messageLength) {
        bytes = source;
        position = from;
        end = from + messageLength;
    }

    /** Steps to the next field. Returns false at the end. */
    public boolean nextField() {
        if (position >= end) {
            return false;
        }
        long tag = readVarint();
        field = (int) (tag >>> 3);
        wireType = (int) tag & 7;
        if (field == 0) {
            throw new MalformedMessageException("invalid protobuf field number 0");
        }
        if (wireType == VARINT) {
            number = readVarint();
        } else if (wireType == LENGTH_DELIMITED) {
            long size = readVarint();
            if (size < 0 || size > end - position) {
                throw new MalformedMessageException(
                        "a field of " + size + " bytes extends past the end of the message");
            }
            offset = position;
            length = (int) size;
            position += length;
        } else if (wireType == FIXED64 || wireType == FIXED32) {
            skip(wireType == FIXED64 ? 8 : 4);
        } else {
            throw new MalformedMessageException("malformed protobuf message: a field has wire type " + wireType
                    + ", but only 0, 1, 2 and 5 are supported");
        }
        return true;
    }

    /** Returns the current field's number, or -1 if the field is neither a varint nor length-delimited. */
    public int fieldNumber() {
        return wireType == VARINT || wireType == LENGTH_DELIMITED ? field : -1;
    }

    /** Returns the current field's value, or 0 if the field is not a varint. */
    public long int64Value() {
        return wireType == VARINT ? number : 0;
    }

    /** Returns the array offset of the current field's contents. */
    public int valueOffset() {
        return offset;
    }

    /** Returns the length of the current field's contents, or 0 if the field is not length-delimited. */
    public int valueLength() {
        return wireType == LENGTH_DELIMITED ? length : 0;
    }

    /** Returns the array offset of the next field. */
    public int position() {
        return position;
    }

    private void skip(int count) {
        if (count > end - position) {
            throw new MalformedMessageException("the message is truncated in a field");
        }
        position += count;
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            if (position >= end) {
                throw new MalformedMessageException("truncated protobuf message: it ends in the middle of an integer");
            }
            byte b = bytes[position++];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException("a varint is longer than 10 bytes");
    }
}
