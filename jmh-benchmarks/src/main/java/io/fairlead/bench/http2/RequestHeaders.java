package io.fairlead.bench.http2;

import io.fairlead.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the request headers of one connection with HPACK (RFC 7541). Like other clients, it adds repeated headers to
 * the dynamic table, so that later requests need one byte per header.
 */
final class RequestHeaders {
    private static final int STATIC_ENTRIES = 61;
    private static final int POST = 0x83;
    private static final int SCHEME_HTTP = 0x86;
    private static final int NAME_AUTHORITY = 1;
    private static final int NAME_PATH = 4;
    private static final int NAME_CONTENT_TYPE = 31;
    private static final int NAME_USER_AGENT = 58;
    /** The overhead in bytes that RFC 7541 counts for each entry of the dynamic table. */
    private static final int ENTRY_OVERHEAD = 32;

    private final String authority;
    private final String token;
    private final List<String> table = new ArrayList<>();
    private final byte[][] blocks = new byte[Operation.typeCount()][];
    private final int[] blockTableSizes = new int[Operation.typeCount()];
    private int freeTableBytes;

    /**
     * Creates an encoder.
     *
     * @param token the authentication token, or empty for none
     * @param tableBytes the maximum size of the dynamic table that the server allows
     */
    RequestHeaders(String authority, String token, int tableBytes) {
        this.token = token;
        this.authority = authority;
        this.freeTableBytes = Math.min(tableBytes, 4096);
        Arrays.fill(blockTableSizes, -1);
    }

    /** Appends the header block for the gRPC method that serves {@code operation}. */
    void writeHeaderBlock(Operation operation, ByteBuf out) {
        int slot = operation.arrayIndex();
        if (blockTableSizes[slot] == table.size()) {
            out.writeBytes(blocks[slot]);
            return;
        }
        int sizeBefore = table.size();
        int from = out.writerIndex();
        writeHeaderBlock(EtcdRequests.grpcMethodPath(operation), out);
        if (table.size() == sizeBefore) {
            byte[] block = new byte[out.writerIndex() - from];
            out.getBytes(from, block);
            blocks[slot] = block;
            blockTableSizes[slot] = sizeBefore;
        }
    }

    /** Appends the header block for a call to {@code path}. */
    void writeHeaderBlock(String path, ByteBuf out) {
        out.writeByte(POST);
        out.writeByte(SCHEME_HTTP);
        writeField(":path", NAME_PATH, path, out);
        writeField(":authority", NAME_AUTHORITY, authority, out);
        writeField("content-type", NAME_CONTENT_TYPE, "application/grpc", out);
        writeField("te", 0, "trailers", out);
        writeField("user-agent", NAME_USER_AGENT, "fairlead-bench", out);
        if (!token.isEmpty()) {
            writeField("token", 0, token, out);
        }
    }

    private void writeField(String name, int nameIndex, String value, ByteBuf out) {
        String entry = name + '\n' + value;
        int at = table.indexOf(entry);
        if (at >= 0) {
            out.writeByte(0x80 | (STATIC_ENTRIES + table.size() - at));
            return;
        }
        int size = name.length() + value.length() + ENTRY_OVERHEAD;
        boolean index = size <= freeTableBytes;
        if (index) {
            table.add(entry);
            freeTableBytes -= size;
            // Every static table index used here is below 63, so it fits into one byte.
            out.writeByte(0x40 | nameIndex);
        } else {
            writeInteger(0, 4, nameIndex, out);
        }
        if (nameIndex == 0) {
            writeString(name, out);
        }
        writeString(value, out);
    }

    private static void writeString(String text, ByteBuf out) {
        writeInteger(0, 7, text.length(), out);
        out.writeCharSequence(text, StandardCharsets.US_ASCII);
    }

    private static void writeInteger(int firstBits, int prefixBits, int value, ByteBuf out) {
        int limit = (1 << prefixBits) - 1;
        if (value < limit) {
            out.writeByte(firstBits | value);
            return;
        }
        out.writeByte(firstBits | limit);
        int left = value - limit;
        while (left >= 0x80) {
            out.writeByte((left & 0x7f) | 0x80);
            left >>>= 7;
        }
        out.writeByte(left);
    }
}
