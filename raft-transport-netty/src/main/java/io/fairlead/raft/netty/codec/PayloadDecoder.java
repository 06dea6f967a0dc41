package io.fairlead.raft.netty.codec;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;

/** Extracts and validates the payload at the end of a frame: log entries or opaque data such as a snapshot chunk. */
final class PayloadDecoder {
    private final CRC32C crc = new CRC32C();

    /**
     * Verifies the frame's checksum. It excludes the last {@code payloadLength} bytes, which have their own checksums.
     */
    void verifyChecksum(Frame frame, int payloadLength) {
        crc.reset();
        crc.update(frame.array(), frame.offset(), frame.length() - payloadLength);
        if ((int) crc.getValue() != frame.crc32c()) {
            throw new MalformedFrameException("the frame's checksum does not match");
        }
    }

    /**
     * Decodes the entries between {@code start} and the end of the frame.
     *
     * @throws MalformedFrameException if an entry is corrupt, the count is wrong, or the entries are not the frame's
     *     last field
     */
    List<Entry> decodeEntries(Frame frame, int start, int length, int count) {
        if (length == 0 && count == 0) {
            return List.of();
        }
        requirePayloadIsLastField(frame, start, length);
        byte[] array = frame.array();
        int at = start;
        if (frame.usesReusedArray()) {
            array = Arrays.copyOfRange(array, start, start + length);
            at = 0;
        }
        int end = at + length;
        List<Entry> entries = new ArrayList<>(Math.min(count, length / Entry.HEADER_BYTES));
        while (at < end) {
            Entry entry = decodeEntry(array, at, end - at);
            entries.add(entry);
            at += entry.encodedLength();
        }
        if (entries.size() != count) {
            throw new MalformedFrameException(entries.size() + " entries received, but " + count + " were announced");
        }
        return Collections.unmodifiableList(entries);
    }

    private static Entry decodeEntry(byte[] array, int at, int available) {
        Entry entry;
        try {
            entry = Entry.decode(array, at, available);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException(String.valueOf(e.getMessage()));
        }
        if (entry.index() != 0 && !entry.isIntact()) {
            throw new MalformedFrameException("the checksum of entry " + entry.id() + " does not match");
        }
        return entry;
    }

    /**
     * Checks that the entries have consecutive indexes after {@code prev}, and that their terms neither decrease nor
     * exceed the leader's term. Appending other entries would break the Log Matching property (Raft paper, §5.3).
     */
    static void requireConsecutiveEntries(EntryId prev, long term, List<Entry> entries) {
        long index = prev.index();
        long lastTerm = prev.term();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            index++;
            if (entry.index() != index) {
                throw new MalformedFrameException(
                        "entry " + entry.id() + " was received where index " + index + " was" + " expected");
            }
            if (entry.term() < lastTerm || entry.term() > term) {
                throw new MalformedFrameException("entry " + entry.id() + " has a term that is not between " + lastTerm
                        + " (previous entry) and " + term + " (leader)");
            }
            lastTerm = entry.term();
        }
    }

    /**
     * Returns a read-only buffer with an opaque payload, such as a snapshot chunk. The buffer stays valid after the
     * next frame arrives.
     */
    static ByteBuffer decodeOpaquePayload(Frame frame, int start, int length) {
        if (length == 0) {
            return ByteBuffer.allocate(0).asReadOnlyBuffer();
        }
        requirePayloadIsLastField(frame, start, length);
        ByteBuffer data = frame.usesReusedArray()
                ? ByteBuffer.wrap(Arrays.copyOfRange(frame.array(), start, start + length))
                : ByteBuffer.wrap(frame.array(), start, length).slice();
        return data.asReadOnlyBuffer();
    }

    private static void requirePayloadIsLastField(Frame frame, int start, int length) {
        if (start + length != frame.endOffset()) {
            throw new MalformedFrameException("the payload is not the frame's last field");
        }
    }
}
