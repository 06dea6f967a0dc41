package io.fairlead.bench.http1;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpSessionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new HttpResponseDecoder());
    private final HttpSession session = new HttpSession(channel, HttpRequests.eureka());
    private final List<String> ends = new ArrayList<>();

    @Test
    void only_what_succeeds_counts_and_one_request_is_under_way() {
        for (int key = 0; key < 3; key++) {
            session.issue(Operation.RENEW, key, new Call() {
                @Override
                public void onAnswer(boolean found) {
                    ends.add("answered");
                }

                @Override
                public void onError(String error) {
                    ends.add(error);
                }
            });
        }
        assertThat(channel.outboundMessages()).hasSize(1);

        answer("200 OK");
        answer("404 Not Found");
        channel.finishAndReleaseAll();

        assertThat(ends).containsExactly("answered", "HTTP 404", "connection lost");
    }

    private void answer(String status) {
        channel.writeInbound(Unpooled.copiedBuffer(
                "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n", StandardCharsets.US_ASCII));
    }
}
