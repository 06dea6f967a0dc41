package io.fairlead.bench.zookeeper;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ZooKeeperConnectionTest {
    private static final int NO_NODE = -101;

    private final ZooKeeperConnection connection = new ZooKeeperConnection(4, 3);
    private final EmbeddedChannel channel = new EmbeddedChannel(connection);
    private final List<String> results = new ArrayList<>();

    private final class RecordingCall extends Call {
        @Override
        public void onResponse(boolean found) {
            results.add("found " + found);
        }

        @Override
        public void onError(String error) {
            results.add(error);
        }
    }

    @BeforeEach
    void completeHandshake() {
        ByteBuf hello = channel.readOutbound();
        assertThat(hello.readableBytes()).isEqualTo(49);
        assertThat(hello.readInt()).isEqualTo(45);
        hello.release();
        channel.writeInbound(Unpooled.buffer().writeZero(37));
        assertThat(connection.whenReady()).isCompleted();
    }

    private void receiveResponse(int xid, int error) {
        channel.writeInbound(Unpooled.buffer().writeInt(xid).writeLong(1).writeInt(error));
    }

    private String readSentRequests() {
        connection.flush();
        ByteBuf bytes = channel.readOutbound();
        if (bytes == null) {
            return "";
        }
        StringBuilder types = new StringBuilder();
        while (bytes.isReadable()) {
            ByteBuf request = bytes.readSlice(bytes.readInt());
            request.skipBytes(4);
            types.append(request.readInt()).append(' ');
            types.append(request.readSlice(request.readInt()).toString(US_ASCII))
                    .append(' ');
        }
        bytes.release();
        return types.toString();
    }

    @Test
    void write_of_an_absent_node_creates_it() {
        connection.startCall(Operation.PUT, 7, new RecordingCall());
        assertThat(readSentRequests()).isEqualTo("5 /k007 ");

        receiveResponse(1, NO_NODE);
        assertThat(readSentRequests()).isEqualTo("1 /k007 ");
        receiveResponse(2, 0);

        assertThat(results).containsExactly("found true");
    }

    @Test
    void linearizable_read_syncs_first() {
        connection.startCall(Operation.GET, 7, new RecordingCall());
        assertThat(readSentRequests()).isEqualTo("9 /k007 4 /k007 ");

        receiveResponse(1, 0);
        assertThat(results).isEmpty();
        receiveResponse(2, NO_NODE);

        assertThat(results).containsExactly("found false");
    }

    @Test
    void lost_connection_fails_all_calls() {
        connection.startCall(Operation.SGET, 7, new RecordingCall());

        channel.close().syncUninterruptibly();

        assertThat(results).containsExactly("connection lost");
        assertThat(connection.isClosed()).isTrue();
    }
}
