package io.fairlead.raft.message;

/** The type of an entry's payload. The codes are part of the log format and the wire format. */
public enum EntryKind {
    /**
     * An empty entry. A leader starts its term with one (Raft paper, §8), and a member in repair mode proposes one as a
     * marker.
     */
    NO_OP(0),
    /** A command for the state machine. */
    COMMAND(1),
    /** A {@link Configuration}. */
    CONFIGURATION(2);

    private static final EntryKind[] BY_CODE = values();

    private final byte code;

    EntryKind(int code) {
        this.code = (byte) code;
    }

    /** {@return the code of this kind in an encoded entry} */
    public byte code() {
        return code;
    }

    /**
     * Returns the kind with the given code.
     *
     * @param code a value of {@link #code()}
     * @return the kind with this code
     * @throws IllegalArgumentException if no kind has this code
     */
    public static EntryKind of(byte code) {
        if (code < 0 || code >= BY_CODE.length) {
            throw new IllegalArgumentException("unknown entry kind " + code);
        }
        return BY_CODE[code];
    }
}
