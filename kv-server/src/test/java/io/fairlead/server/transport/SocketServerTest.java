package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.embedded.process.FreePort;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class SocketServerTest {
    @Test
    void close_frees_the_port_and_ends_connections_while_the_loop_runs_a_task() throws Exception {
        int port = FreePort.next();
        CountDownLatch accepted = new CountDownLatch(1);
        CountDownLatch busy = new CountDownLatch(1);
        SocketServer server = new SocketServer("test", Optional.empty(), false);
        server.listen(new HostPortUrl("127.0.0.1", port), channel -> accepted.countDown());
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setSoTimeout(60_000);
            accepted.await();
            EventExecutor loop = (EventExecutor) server.loop();
            loop.execute(() -> {
                busy.countDown();
                Awaitility.await().pollInSameThread().until(loop::isShuttingDown);
            });
            busy.await();

            server.close();

            try (ServerSocket again = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThat(again.isBound()).isTrue();
            }
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }
}
