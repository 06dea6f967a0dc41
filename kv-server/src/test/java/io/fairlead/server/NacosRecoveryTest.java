package io.fairlead.server;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.etcd.jetcd.Client;
import io.fairlead.kv.KvRestore;
import io.fairlead.server.adapter.nacos.NacosClientSettings;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the listeners of the unmodified Nacos Java client follow a cluster that is restored, and then wiped. */
@Tag("extended")
@ExtendWith(NacosClientSettings.class)
class NacosRecoveryTest {
    private final int port = FreePort.next();
    private final String peerUrl = "http://127.0.0.1:" + FreePort.next();
    private final HttpTester http = new HttpTester(port);
    private final AtomicReference<List<Integer>> ports = new AtomicReference<>(List.of());
    private final AtomicReference<String> content = new AtomicReference<>("");
    private final List<Long> refTimes = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void listeners_follow_a_restored_and_a_wiped_cluster() throws Exception {
        Path backup = directory.resolve("backup.db");
        Server server = start("first");
        NamingService naming = NacosFactory.createNamingService("127.0.0.1:" + port);
        ConfigService config = NacosFactory.createConfigService("127.0.0.1:" + port);
        try {
            deploy(1);
            listen(naming, config);
            assertListenersHave(1);
            try (Client client = Client.builder()
                            .endpoints("http://127.0.0.1:" + port)
                            .build();
                    OutputStream out = Files.newOutputStream(backup)) {
                client.getMaintenanceClient().snapshot(out).get(60, TimeUnit.SECONDS);
            }
            deploy(2);
            assertListenersHave(2);

            server.close();
            RestoredCluster.restoreMember(
                    backup,
                    new KvRestore.Terms(0, 0, true, true),
                    "default",
                    "default=" + peerUrl,
                    "restored",
                    directory.resolve("restored"),
                    changes -> {});
            server = start("restored");
            assertListenersHave(1);

            server.close();
            server = start("wiped");
            deploy(3);
            assertListenersHave(3);

            assertThat(refTimes).isSorted();
        } finally {
            naming.shutDown();
            config.shutDown();
            server.close();
        }
    }

    private Server start(String data) throws IOException {
        String[] arguments = {
            "--data-dir=" + directory.resolve(data),
            "--listen-client-urls=http://127.0.0.1:" + port,
            "--advertise-client-urls=http://127.0.0.1:" + port,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl
        };
        Server server = Server.start(Objects.requireNonNull(Settings.read(arguments, Map.of())));
        AdapterSupport.awaitReady(port);
        return server;
    }

    /** Sets the port of the only instance, and the content of the document. */
    private void deploy(int version) {
        AdapterSupport.registerInstance(http, "orders", "a", "'host':'127.0.0.1','port':" + version);
        assertThat(http.send("PUT", "/config/v1/documents/orders", "v" + version)
                        .status())
                .isBetween(200, 201);
    }

    private void listen(NamingService naming, ConfigService config) {
        eventually(() -> naming.subscribe(
                "orders",
                event -> ports.set(((NamingEvent) event)
                        .getInstances().stream().map(Instance::getPort).toList())));
        eventually(() -> config.addListener("orders", "DEFAULT_GROUP", new AbstractListener() {
            @Override
            public void receiveConfigInfo(String received) {
                content.set(String.valueOf(received));
            }
        }));
    }

    /** Also records the values that a Nacos 1 client gets over HTTP and UDP. */
    private void assertListenersHave(int version) throws IOException {
        eventually(() -> assertThat(ports).hasValue(List.of(version)));
        eventually(() -> assertThat(content).hasValue("v" + version));

        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(60_000);
            refTimes.add(
                    http.send("GET", "/nacos/v1/ns/instance/list?serviceName=orders&udpPort=" + socket.getLocalPort())
                            .json()
                            .required("lastRefTime")
                            .asLong());
            DatagramPacket push = new DatagramPacket(new byte[8192], 8192);
            socket.receive(push);
            String list = Json.MAPPER
                    .readTree(Arrays.copyOf(push.getData(), push.getLength()))
                    .path("data")
                    .asText();
            refTimes.add(Json.MAPPER.readTree(list).required("lastRefTime").asLong());
        }
    }
}
