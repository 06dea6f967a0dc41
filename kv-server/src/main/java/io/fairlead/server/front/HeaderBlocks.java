package io.fairlead.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;

/**
 * Encodes the headers that go into one buffer, while nobody else uses the connection's encoder. Those around a good answer are the
 * same each time, and so are their bytes once they are no more than places in the table of headers.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class HeaderBlocks {
    private static final int UNKNOWN = -1;

    private final Http2HeadersEncoder encoder;
    private int head = UNKNOWN;
    private int trailers = UNKNOWN;

    HeaderBlocks(Http2HeadersEncoder encoder) {
        this.encoder = encoder;
    }

    @SuppressWarnings("ReferenceEquality") // Two constants; to compare them costs what encoding does.
    void write(int streamId, Http2Headers headers, ByteBuf out) throws Http2Exception {
        boolean isHead = headers == GrpcHeaders.HEAD;
        boolean isTrailers = headers == GrpcHeaders.OK_TRAILERS;
        if (isHead && head != UNKNOWN) {
            out.writeShort(head);
        } else if (isTrailers && trailers != UNKNOWN) {
            out.writeByte(trailers);
        } else {
            int start = out.writerIndex();
            encoder.encodeHeaders(streamId, headers, out);
            int bytes = out.writerIndex() - start;
            if (bytes != headers.size()) { // A place in the table has one byte. All else may have changed it.
                head = UNKNOWN;
                trailers = UNKNOWN;
            } else if (isHead) {
                head = out.getUnsignedShort(start);
            } else if (isTrailers) {
                trailers = out.getUnsignedByte(start);
            }
        }
    }
}
