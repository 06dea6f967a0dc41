package io.fairlead.server.adapter.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ZooKeeper client against a member that requires mutual TLS. */
@Tag("extended")
class ZooKeeperTlsTest {
    private final int port = FreePort.next();

    @TempDir
    private Path directory;

    private Certificates certificates;
    private Server server;

    @BeforeEach
    void startTlsServer() throws Exception {
        certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("member");
        server = Server.start(Settings.parse(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=https://127.0.0.1:" + FreePort.next(),
                "--listen-peer-urls=http://127.0.0.1:" + FreePort.next(),
                "--zookeeper-port=" + port,
                "--cert-file=" + certificates.certificateFile("member"),
                "--key-file=" + certificates.keyFile("member"),
                "--client-cert-auth",
                "--trusted-ca-file=" + certificates.certificateFile("authority")));
        server.firstLeader().join();
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void client_with_a_certificate_is_served_and_known_by_its_subject() throws Exception {
        certificates.issueCertificate("alice");
        Path keyStore = Files.writeString(
                directory.resolve("alice.pem"),
                Files.readString(certificates.keyFile("alice")) + "\n"
                        + Files.readString(certificates.certificateFile("alice")));
        ZKClientConfig config = newTlsClientConfig();
        config.setProperty("zookeeper.ssl.keyStore.location", keyStore.toString());

        assertThat(writeAndReadZnode(config)).hasSize(500_000);
    }

    @Test
    void client_without_tls_or_a_certificate_is_rejected() {
        assertThatThrownBy(() -> writeAndReadZnode(newTlsClientConfig())).isInstanceOf(ConnectionLossException.class);
        assertThatThrownBy(() -> writeAndReadZnode(new ZKClientConfig())).isInstanceOf(ConnectionLossException.class);
    }

    private ZKClientConfig newTlsClientConfig() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
        config.setProperty(
                "zookeeper.ssl.trustStore.location",
                certificates.certificateFile("authority").toString());
        config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        return config;
    }

    private byte[] writeAndReadZnode(ZKClientConfig config) throws Exception {
        ZooKeeper zk = new ZooKeeper("127.0.0.1:" + port, 40_000, event -> {}, config);
        try {
            zk.addAuthInfo("x509", new byte[0]);
            zk.create("/secret", new byte[500_000], Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
            assertThat(zk.getACL("/secret", null)).containsExactly(new ACL(Perms.ALL, new Id("x509", "CN=alice")));
            return zk.getData("/secret", false, null);
        } finally {
            zk.close();
        }
    }
}
