package io.fairlead.server.adapter.zookeeper;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.User;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.auth.SaslSecrets;
import io.fairlead.server.embedded.EmbeddedKv;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the ZooKeeper client with SASL, against a member with authentication enabled and raised limits. */
class ZooKeeperOptionsTest {
    private static final List<ZooKeeper> OPENED = new ArrayList<>();
    private static EmbeddedKv kv;
    private static HttpTester http;
    private static AuthFixture teams;

    @BeforeAll
    static void startClusterWithSasl() {
        kv = EmbeddedKv.builder()
                .options(
                        "--bcrypt-cost=4",
                        "--zookeeper-min-session-timeout=2s",
                        "--zookeeper-max-session-timeout=2m",
                        "--zookeeper-max-buffer-bytes=16777216")
                .start();
        http = AdapterSupport.httpClientFor(kv.members().get(0));
        teams = AuthFixture.enableAuth(http).addUser("ann", "write znode /ann").addUser("bob", "write znode /bob");
        // Only JAAS sections named like "user:password" exist, so other clients in this JVM do not use SASL.
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
                String[] parts = section.split(":", 2);
                return parts.length < 2
                        ? null
                        : new AppConfigurationEntry[] {
                            new AppConfigurationEntry(
                                    DigestLoginModule.class.getName(),
                                    LoginModuleControlFlag.REQUIRED,
                                    Map.of("username", parts[0], "password", parts[1]))
                        };
            }
        });
    }

    @AfterAll
    static void stopClientsAndCluster() throws InterruptedException {
        for (ZooKeeper zk : OPENED) {
            zk.close();
        }
        Configuration.setConfiguration(null);
        kv.close();
    }

    private static ZooKeeper connectWithSasl(String credentials, int timeoutMillis) throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, credentials);
        config.setProperty("zookeeper.fips-mode", "false");
        ZooKeeper zk = new ZooKeeper(kv.members().get(0).zooKeeper(), timeoutMillis, event -> {}, config);
        OPENED.add(zk);
        return zk;
    }

    private static void assertAuthenticationFails(String credentials) throws IOException {
        ZooKeeper zk = connectWithSasl(credentials, 40_000);
        eventually(() -> assertThat(zk.getState()).isEqualTo(ZooKeeper.States.AUTH_FAILED));
    }

    private static String sendFourLetterWord(String word) throws IOException {
        int port = URI.create("//" + kv.members().get(0).zooKeeper()).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(word.getBytes(UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void sasl_user_has_its_roles_and_its_identity_in_acls() throws Exception {
        ZooKeeper zk = connectWithSasl("ann:ann", 40_000);
        zk.create("/ann", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);

        assertThat(zk.getACL("/ann", null))
                .map(entry -> entry.getId().getScheme() + ":" + entry.getId().getId())
                .containsExactly("sasl:ann", "user:ann");
        assertThatThrownBy(() -> zk.exists("/bob", false)).isInstanceOf(KeeperException.NoAuthException.class);
        assertAuthenticationFails("ann:wrong");
        assertAuthenticationFails("nobody:nobody");
    }

    @Test
    void password_change_ends_the_session_and_the_old_secret() throws Exception {
        ZooKeeper root = connectWithSasl("root:root", 40_000);
        connectWithSasl("bob:bob", 40_000).create("/bob", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        teams.sendAsRoot("POST", "/v3/auth/user/changepw", "{\"name\":\"bob\",\"password\":\"né\"}");
        eventually(() -> assertThat(root.exists("/bob", false)).isNull());
        assertAuthenticationFails("bob:bob");
        assertThat(connectWithSasl("bob:né", 40_000).exists("/bob", false)).isNull();

        teams.sendAsRoot("POST", "/v3/auth/user/changepw", "{\"name\":\"bob\",\"hashedPassword\":\"aGFzaA==\"}");
        assertAuthenticationFails("bob:né");
    }

    @Test
    void sasl_secret_is_invalid_after_the_password_hash_changes() {
        ByteString hash = ByteString.copyFromUtf8("first");
        User.Builder user = User.newBuilder().setPassword(hash).setSaslSecret(SaslSecrets.create("a", "b", hash));

        assertThat(SaslSecrets.of(user.build())).isPresent();
        assertThat(SaslSecrets.of(
                        user.setPassword(ByteString.copyFromUtf8("second")).build()))
                .isEmpty();
    }

    @Test
    @Tag("extended")
    void configured_session_timeout_and_znode_size_limits_apply() throws Exception {
        ZooKeeper zk = connectWithSasl("root:root", 600_000);
        zk.create("/large", new byte[16_777_100], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        assertThat(zk.getSessionTimeout()).isEqualTo(120_000);
        assertThat(zk.exists("/large", false).getDataLength()).isEqualTo(16_777_100);
        assertThatThrownBy(() -> zk.setData("/large", new byte[16_777_216], -1))
                .isInstanceOf(KeeperException.ConnectionLossException.class);
        assertThat(sendFourLetterWord("conf"))
                .contains("minSessionTimeout=2000\nmaxSessionTimeout=120000\njute.maxbuffer=16777216\n");
        assertThat(sendFourLetterWord("mntr"))
                .contains("zk_server_state\tstandalone\n")
                .doesNotContain("followers");
    }

    @Test
    void nacos_instance_is_mirrored_with_the_uri_that_spring_cloud_reads() throws Exception {
        ZooKeeper zk = connectWithSasl("root:root", 40_000);
        http.send(
                "POST",
                "/nacos/v1/ns/instance?serviceName=pay&ip=192.0.2.1&port=8080"
                        + "&metadata=preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000",
                "",
                teams.rootHeader());

        eventually(() -> assertThat(zk.exists("/services/pay", false)).isNotNull());
        eventually(() -> assertThat(zk.getChildren("/services/pay", false)).hasSize(1));
        byte[] data = zk.getData(
                "/services/pay/" + zk.getChildren("/services/pay", false).get(0), false, null);
        assertThat(new JsonInstanceSerializer<>(Object.class).deserialize(data).buildUriSpec())
                .isEqualTo("http://192.0.2.1:8080");
    }
}
