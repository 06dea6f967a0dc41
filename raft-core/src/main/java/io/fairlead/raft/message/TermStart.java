package io.fairlead.raft.message;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The start of a term's entries in a log. A voter whose disk was rolled back can help to elect a second leader in the
 * same term, so each leader also has a random ID.
 *
 * <p>A list of these is in log order, and each term ends where the next one starts. It describes no entry before its
 * first element, and an empty list describes none at all.
 *
 * @param term the term
 * @param index the first index that is known to have this term
 * @param termId the number that the leader chose for this term, or 0 if it is unknown
 */
public record TermStart(long term, long index, long termId) {
    private static final int BYTES = 3 * Long.BYTES;

    /**
     * {@return the encoding for files and messages} Each element is {@code term u64 | index u64 | termId u64},
     * big-endian.
     *
     * @param terms the list to encode
     */
    public static byte[] encode(List<TermStart> terms) {
        ByteBuffer bytes = ByteBuffer.allocate(terms.size() * BYTES);
        for (TermStart start : terms) {
            bytes.putLong(start.term).putLong(start.index).putLong(start.termId);
        }
        return bytes.array();
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @param encoded the bytes from the buffer's position to its limit; neither is changed
     * @return the immutable list
     * @throws IllegalArgumentException if the bytes are truncated, or the terms are not in log order
     */
    public static List<TermStart> decode(ByteBuffer encoded) {
        ByteBuffer bytes = encoded.slice();
        if (bytes.remaining() % BYTES != 0) {
            throw new IllegalArgumentException("the list of terms is truncated");
        }
        TermStart[] terms = new TermStart[bytes.remaining() / BYTES];
        for (int i = 0; i < terms.length; i++) {
            terms[i] = new TermStart(bytes.getLong(), bytes.getLong(), bytes.getLong());
            if (i > 0 && (terms[i].term <= terms[i - 1].term || terms[i].index <= terms[i - 1].index)) {
                throw new IllegalArgumentException(terms[i] + " must not follow " + terms[i - 1]);
            }
        }
        return List.of(terms);
    }
}
