package io.fairlead.bench.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class FlowControllerTest {
    private final FlowController flowController = new FlowController();
    private final ByteBuf out = Unpooled.buffer();

    private int countSentBytes() {
        int bytes = 0;
        while (out.isReadable()) {
            int length = out.readUnsignedMedium();
            out.skipBytes(6 + length);
            bytes += length;
            assertThat(length).isLessThanOrEqualTo(Frames.MAX_LENGTH);
        }
        return bytes;
    }

    @Test
    void message_within_window_is_sent_immediately() {
        flowController.sendAndEndStream(1, new byte[100], 100, out);

        assertThat(countSentBytes()).isEqualTo(105);
        assertThat(flowController.queuedMessageCount()).isZero();
    }

    @Test
    void sent_bytes_are_limited_by_stream_and_connection_windows() {
        flowController.sendAndEndStream(1, new byte[100_000], 100_000, out);
        assertThat(countSentBytes()).isEqualTo(65_535);

        flowController.onWindowUpdate(0, 50_000, out);
        assertThat(countSentBytes()).isZero();

        flowController.onWindowUpdate(1, 50_000, out);
        assertThat(countSentBytes()).isEqualTo(100_005 - 65_535);
        assertThat(flowController.queuedMessageCount()).isZero();
    }

    @Test
    void larger_initial_window_releases_queued_messages() {
        flowController.onWindowUpdate(0, 1_000_000, out);
        flowController.sendAndEndStream(1, new byte[100_000], 100_000, out);
        countSentBytes();

        flowController.onInitialWindow(200_000, out);

        assertThat(countSentBytes()).isEqualTo(100_005 - 65_535);
    }

    @Test
    void messages_of_an_open_stream_share_its_window() {
        flowController.trackOpenStream(1);
        flowController.onWindowUpdate(0, 1_000_000, out);
        for (int i = 0; i < 10; i++) {
            flowController.sendOnOpenStream(1, new byte[9_995], 9_995, out);
        }
        assertThat(countSentBytes()).isEqualTo(65_535);

        flowController.onWindowUpdate(1, 1_000_000, out);

        assertThat(countSentBytes()).isEqualTo(100_000 - 65_535);
        assertThat(flowController.queuedMessageCount()).isZero();
    }

    @Test
    void ended_stream_discards_unsent_data() {
        flowController.sendAndEndStream(1, new byte[100_000], 100_000, out);
        countSentBytes();

        flowController.onStreamEnd(1);
        flowController.onWindowUpdate(0, 1_000_000, out);

        assertThat(countSentBytes()).isZero();
    }
}
