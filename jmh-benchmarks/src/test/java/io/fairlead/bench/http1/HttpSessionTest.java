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
    private final HttpSession session = new HttpSession(channel, HttpRequests.forEureka());
    private final List<String> results = new ArrayList<>();

    @Test
    void requests_are_sent_one_at_a_time_and_errors_are_reported() {
        for (int key = 0; key < 3; key++) {
            session.sendRequest(Operation.RENEW, key, new Call() {
                @Override
                public void onResponse(boolean found) {
                    results.add("answered");
                }

                @Override
                public void onError(String error) {
                    results.add(error);
                }
            });
        }
        assertThat(channel.outboundMessages()).hasSize(1);

        receiveResponse("200 OK");
        receiveResponse("404 Not Found");
        channel.finishAndReleaseAll();

        assertThat(results).containsExactly("answered", "HTTP 404", "connection lost");
    }

    private void receiveResponse(String status) {
        channel.writeInbound(Unpooled.copiedBuffer(
                "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n", StandardCharsets.US_ASCII));
    }
}
