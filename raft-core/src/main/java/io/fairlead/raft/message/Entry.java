package io.fairlead.raft.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * One entry of the replicated log. The same bytes are used in the leader's log, on the network, in the followers' logs
 * and by the state machine. The proposing member encodes the entry once. The leader then writes the term, the index and
 * the checksum into it.
 *
 * <p>The layout is big-endian: {@code length u32 | crc32c u32 | term u64 | index u64 | source u64 | sequence u64 | kind
 * u8 | payload}. {@code length} is the length of the payload only. The checksum covers all bytes after the checksum
 * field.
 *
 * <p>{@code kind} is 0 for a no-op, 1 for a command and 2 for a configuration. In the entries that a leader appends by
 * itself, {@code sequence} is -2 and {@code source} is its {@linkplain TermStart#termId() term ID}.
 * Builds of feature level 4 wrote -1 and the member ID.
 *
 * <p><b>Threads:</b> immutable after it is {@linkplain #stamp stamped}. Until then, only the proposer may use it.
 */
public final class Entry {
    /** The size of the header that precedes the payload in an encoded entry, in bytes. */
    public static final int HEADER_BYTES = 41;

    private static final int LENGTH = 0;
    private static final int CRC = 4;
    private static final int TERM = 8;
    private static final int INDEX = 16;
    private static final int SOURCE = 24;
    private static final int SEQUENCE = 32;
    private static final int KIND = 40;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int offset;
    private final int encodedLength;
    private final EntryKind kind;
    private long term;
    private long index;

    private Entry(byte[] array, int offset, int encodedLength) {
        this.array = array;
        this.offset = offset;
        this.encodedLength = encodedLength;
        this.kind = EntryKind.of(array[offset + KIND]);
        this.term = (long) LONG.get(array, offset + TERM);
        this.index = (long) LONG.get(array, offset + INDEX);
    }

    /**
     * Encodes a proposal, which is an entry that has no term and index yet. It copies {@code payload} from its position
     * to its limit and changes neither.
     *
     * @param kind the type of the payload
     * @param source the random ID of the proposing member's current run
     * @param sequence the number of this proposal, which is unique for {@code source}
     * @param payload a command for the state machine, or an encoded configuration
     * @return the proposal, which the caller owns
     */
    public static Entry proposal(EntryKind kind, long source, long sequence, ByteBuffer payload) {
        int length = payload.remaining();
        byte[] array = new byte[Math.addExact(HEADER_BYTES, length)];
        INT.set(array, LENGTH, length);
        LONG.set(array, SOURCE, source);
        LONG.set(array, SEQUENCE, sequence);
        array[KIND] = kind.code();
        payload.get(payload.position(), array, HEADER_BYTES, length);
        return new Entry(array, 0, array.length);
    }

    /** {@return a no-op proposal, which has an empty payload and no waiting caller} */
    public static Entry noOp() {
        return proposal(EntryKind.NO_OP, 0, 0, ByteBuffer.allocate(0));
    }

    /**
     * Wraps an encoded entry without copying it. {@code array} must not be modified afterward.
     *
     * @param array contains the entry, and may contain other data before and after it
     * @param offset the offset of the entry in {@code array}
     * @param available the number of bytes that may be read, starting at {@code offset}
     * @return the entry, backed by {@code array}
     * @throws IllegalArgumentException if the entry is incomplete or its kind is unknown; use {@link #isIntact()} to
     *     verify the checksum
     */
    public static Entry decode(byte[] array, int offset, int available) {
        if (available < HEADER_BYTES) {
            throw new IllegalArgumentException("an entry needs " + HEADER_BYTES + " bytes, found " + available);
        }
        int length = (int) INT.get(array, offset + LENGTH);
        if (length < 0 || length > available - HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "entry length " + length + " does not fit into the " + available + " available bytes");
        }
        return new Entry(array, offset, HEADER_BYTES + length);
    }

    /**
     * Assigns a term and an index to a proposal (Raft paper, §5.3). The leader that appends it calls this once.
     *
     * @param term the leader's term, at least 1
     * @param index the index after the leader's last entry, at least 1
     * @return this entry, which is now immutable
     */
    public Entry stamp(long term, long index) {
        LONG.set(array, offset + TERM, term);
        LONG.set(array, offset + INDEX, index);
        this.term = term;
        this.index = index;
        INT.set(array, offset + CRC, computeCrc());
        return this;
    }

    /** {@return whether the checksum matches the bytes of the entry} */
    public boolean isIntact() {
        return (int) INT.get(array, offset + CRC) == computeCrc();
    }

    private int computeCrc() {
        CRC32C crc = new CRC32C();
        crc.update(array, offset + TERM, encodedLength - TERM);
        return (int) crc.getValue();
    }

    /** {@return the term of the leader that appended this entry, or 0 for a proposal} */
    public long term() {
        return term;
    }

    /** {@return the log index, or 0 for a proposal} */
    public long index() {
        return index;
    }

    /** {@return the term and the index} */
    public EntryId id() {
        return new EntryId(term, index);
    }

    /** {@return the type of the payload} */
    public EntryKind kind() {
        return kind;
    }

    /** {@return the proposer: the random ID of the member's run that proposed this entry} */
    public long source() {
        return (long) LONG.get(array, offset + SOURCE);
    }

    /** {@return the number that the proposer assigned to this entry} */
    public long sequence() {
        return (long) LONG.get(array, offset + SEQUENCE);
    }

    /** {@return the stored checksum} */
    public int crc32c() {
        return (int) INT.get(array, offset + CRC);
    }

    /** {@return a new read-only view of the payload, without copying} */
    public ByteBuffer payload() {
        return ByteBuffer.wrap(array, offset + HEADER_BYTES, payloadLength())
                .slice()
                .asReadOnlyBuffer();
    }

    /** {@return the size of the payload, in bytes} */
    public int payloadLength() {
        return encodedLength - HEADER_BYTES;
    }

    /** {@return the size of the whole encoded entry, in bytes} */
    public int encodedLength() {
        return encodedLength;
    }

    /**
     * Appends the encoded entry to {@code target}.
     *
     * @param target a buffer with at least {@link #encodedLength()} bytes remaining; its position advances past the
     *     entry
     */
    public void copyTo(ByteBuffer target) {
        target.put(array, offset, encodedLength);
    }

    /** {@return a new read-only view of the encoded entry, without copying} */
    public ByteBuffer encoded() {
        return ByteBuffer.wrap(array, offset, encodedLength).slice().asReadOnlyBuffer();
    }

    @Override
    public String toString() {
        return kind + " " + term + ":" + index + " (" + payloadLength() + " bytes)";
    }
}
