package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting and stopping an embedded cluster inside a running JVM. */
class EmbeddedKvTest {
    @TempDir
    Path directory;

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static Set<Thread> liveThreads() {
        return new HashSet<>(Thread.getAllStackTraces().keySet());
    }

    @Test
    void close_releases_threads_ports_and_temporary_files() throws Exception {
        EmbeddedKv.start().close(); // Starts the shared threads that stay for the life of the JVM.
        Set<Thread> threads = liveThreads();
        Path data;

        URI endpoint;
        try (EmbeddedKv kv = EmbeddedKv.builder().members(3).start()) {
            endpoint = kv.endpoints().get(0);
            data = kv.members().get(0).dataDirectory();
        }

        awaitNoThreadsExcept(threads);
        assertThat(data.getParent()).doesNotExist();
        try (Socket socket = new Socket()) {
            assertThatThrownBy(() -> socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort())))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void start_that_fails_leaves_no_thread_behind() throws Exception {
        EmbeddedKv.start().close();
        Set<Thread> threads = liveThreads();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(EmbeddedKv.builder().options("--zookeeper-port=" + taken.getLocalPort())::start)
                    .hasMessageContaining("in use");
        }
        awaitNoThreadsExcept(threads);
    }

    private static void awaitNoThreadsExcept(Set<Thread> threads) {
        Awaitility.await("threads end")
                .pollInSameThread()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    Set<Thread> remaining = liveThreads();
                    remaining.removeAll(threads);
                    remaining.removeIf(thread -> !thread.isAlive());
                    assertThat(remaining).isEmpty();
                });
    }

    @Test
    void data_in_a_custom_directory_survives_a_restart() throws Exception {
        EmbeddedKv.Builder builder = EmbeddedKv.builder().directory(directory);
        try (EmbeddedKv kv = builder.start();
                Client client = Client.builder().endpoints(kv.endpoints()).build()) {
            client.getKVClient().put(bytes("a"), bytes("1")).get(60, TimeUnit.SECONDS);
        }

        try (EmbeddedKv kv = builder.start();
                Client client = Client.builder().endpoints(kv.endpoints()).build()) {
            assertThat(client.getKVClient()
                            .get(bytes("a"))
                            .get(60, TimeUnit.SECONDS)
                            .getCount())
                    .isOne();
        }
    }

    @Test
    void unknown_option_is_named_in_the_error() {
        assertThatThrownBy(() -> EmbeddedKv.builder().options("--no-such-thing").start())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("--no-such-thing");
    }
}
