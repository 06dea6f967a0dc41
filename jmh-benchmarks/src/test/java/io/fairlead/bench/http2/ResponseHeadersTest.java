package io.fairlead.bench.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ResponseHeadersTest {
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final ResponseHeaders headers = new ResponseHeaders();

    private ResponseHeaders.Status encodeHeadersAndReadStatus(String... namesAndValues) throws Http2Exception {
        DefaultHttp2Headers all = new DefaultHttp2Headers(false);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(1, all, block);
        return headers.readStatus(block, 0, block.writerIndex());
    }

    @Test
    void repeated_header_blocks_are_cached() throws Http2Exception {
        for (int i = 0; i < 100; i++) {
            assertThat(encodeHeadersAndReadStatus(":status", "200", "content-type", "application/grpc")
                            .httpStatus())
                    .isEqualTo(200);
            assertThat(encodeHeadersAndReadStatus("grpc-status", "0").grpcStatus())
                    .isZero();
        }

        assertThat(headers.cacheMissCount()).isLessThan(10);
    }

    @Test
    void header_cache_is_invalidated_when_hpack_table_changes() throws Http2Exception {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            int status = random.nextInt(17);
            String message = random.nextInt(3) == 0 ? "m" + random.nextInt(200) : "";

            ResponseHeaders.Status facts =
                    encodeHeadersAndReadStatus("grpc-status", Integer.toString(status), "grpc-message", message);

            assertThat(facts).isEqualTo(new ResponseHeaders.Status(ResponseHeaders.ABSENT, status, message));
        }
    }
}
