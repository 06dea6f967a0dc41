package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that cached header blocks equal the output of Netty's HPACK encoder for any size of the client's header table.
 */
class HeaderBlockEncoderTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 50, 70, 110, 200, 4096})
    void cached_header_blocks_match_the_hpack_encoder(int tableBytes) throws Http2Exception {
        DefaultHttp2HeadersEncoder plain = newHpackEncoder(tableBytes);
        HeaderBlockEncoder blocks = new HeaderBlockEncoder(newHpackEncoder(tableBytes));
        ByteBuf expected = Unpooled.buffer();
        ByteBuf written = Unpooled.buffer();
        Random random = new Random(tableBytes);

        for (int i = 0; i < 2000; i++) {
            Http2Headers headers = random.nextInt(10) == 0
                    ? GrpcHeaders.trailers(new RpcError(Code.INTERNAL, "failure " + random.nextInt(5)))
                    : random.nextBoolean() ? GrpcHeaders.RESPONSE_HEADERS : GrpcHeaders.OK_TRAILERS;
            plain.encodeHeaders(1, headers, expected);
            blocks.write(1, headers, written);
        }

        assertThat(written).isEqualTo(expected);
    }

    private static DefaultHttp2HeadersEncoder newHpackEncoder(int tableBytes) throws Http2Exception {
        DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
        encoder.maxHeaderTableSize(tableBytes);
        return encoder;
    }
}
