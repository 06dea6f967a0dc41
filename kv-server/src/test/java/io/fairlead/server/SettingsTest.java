package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of flags, environment variables and configuration files, including the error messages. */
class SettingsTest {
    @RegisterExtension
    final CapturedLog log = new CapturedLog("io.fairlead.server", Level.WARN);

    private static ServerConfig parseConfig(String... arguments) {
        return Objects.requireNonNull(Settings.read(arguments, Map.of()));
    }

    private static void assertRejected(String message, String... arguments) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> parseConfig(arguments))
                .withMessageContaining(message);
    }

    @Test
    void defaults_give_a_single_member_with_the_same_ids_as_etcd() {
        ServerConfig config = parseConfig();

        assertThat(config.self().id()).isEqualTo(0x8e9e05c52164694dL);
        assertThat(config.clusterId()).isEqualTo(0xcdf818194e3a8c32L);
        assertThat(config.dataDirectory()).isEqualTo(Path.of("default.fairlead"));
        assertThat(config.listenClients()).containsExactly(new ServerConfig.HostPortUrl("localhost", 2379));
    }

    @Test
    void go_style_flag_syntax_is_accepted() {
        assertThat(parseConfig("-name", "default", "--heartbeat-interval=20").heartbeatInterval())
                .hasMillis(20);
    }

    @Test
    void environment_variable_applies_unless_it_conflicts_with_a_flag() {
        Map<String, String> environment = Map.of("FAIRLEAD_DATA_DIR", "/x");

        assertThat(Objects.requireNonNull(Settings.read(new String[0], environment))
                        .dataDirectory())
                .isEqualTo(Path.of("/x"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Settings.read(new String[] {"--data-dir", "/y"}, environment))
                .withMessageContaining("FAIRLEAD_DATA_DIR");
    }

    @Test
    void flags_are_ignored_with_a_config_file(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("c.yaml");
        Files.writeString(file, "name: a\ninitial-advertise-peer-urls: http://h:1\ninitial-cluster: a=http://h:1\n");

        assertThat(parseConfig("--config-file", file.toString(), "--name", "ignored")
                        .name())
                .isEqualTo("a");
        assertThat(log.messages())
                .containsExactly("--config-file is the only source of options, so these are ignored: [--name]");

        Files.writeString(file, "data-dri: a\n");
        assertRejected("did you mean --data-dir", "--config-file", file.toString());
    }

    @Test
    void unknown_environment_variables_are_reported_with_a_suggestion() {
        Settings.read(
                new String[0],
                Map.of(
                        "FAIRLEAD_DATADIR", "/x",
                        "ETCD_NMAE", "a",
                        "FAIRLEAD_SERVICE_HOST", "10.0.0.1",
                        "FAIRLEAD_PORT_2379_TCP", "tcp://10.0.0.1:2379",
                        "FAIRLEAD_JAVA_OPTS", "-Xmx1g",
                        "PATH", "/bin"));

        assertThat(log.messages())
                .containsExactlyInAnyOrder(
                        "FAIRLEAD_DATADIR is ignored: unknown option; did you mean FAIRLEAD_DATA_DIR?",
                        "ETCD_NMAE is ignored: unknown option; did you mean ETCD_NAME?");
    }

    @Test
    void empty_value_selects_the_default_in_every_source(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), "data-dir:\nelection-timeout:\nname: ''\n");

        assertThat(parseConfig("--data-dir", "", "--name=")).isEqualTo(parseConfig());
        assertThat(parseConfig("--config-file", file.toString())).isEqualTo(parseConfig());
        assertThat(Settings.read(new String[0], Map.of("FAIRLEAD_DATA_DIR", "")))
                .isEqualTo(parseConfig());
    }

    @Test
    void quotes_and_carriage_returns_around_a_value_are_stripped() {
        ServerConfig config = Objects.requireNonNull(
                Settings.read(new String[0], Map.of("FAIRLEAD_NAME", "\"n1\"", "FAIRLEAD_DATA_DIR", "/x\r")));

        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/x"));
    }

    @Test
    void repeated_flag_uses_the_last_value() {
        assertThat(parseConfig("--name", "a", "--name", "b").name()).isEqualTo("b");
        assertThat(log.messages()).containsExactly("--name is set more than once; the last value is used");
    }

    @Test
    void etcd_config_file_is_accepted_unless_it_needs_an_unsupported_feature(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("etcd.yaml");
        String common = "name: a\nwal-dir:\nsnapshot-count: 5000\nproxy: 'off'\nauto-compaction-retention: '0'\n";
        Files.writeString(file, common + "client-transport-security:\n  cert-file:\n  client-cert-auth: false\n");

        assertThat(parseConfig("--config-file", file.toString()).name()).isEqualTo("a");
        assertThat(log.messages().get(0)).contains("--snapshot-count").doesNotContain("wal-dir", "cert");

        Files.writeString(file, common + "discovery: http://10.0.0.1\n");
        assertRejected("--discovery is an etcd option that is not supported", "--config-file", file.toString());
    }

    @Test
    void flags_and_fairlead_variables_take_precedence_over_etcd_variables() {
        Map<String, String> environment = Map.of("ETCD_NAME", "a", "ETCD_DATA_DIR", "/x", "FAIRLEAD_DATA_DIR", "/y");

        ServerConfig config = Objects.requireNonNull(Settings.read(new String[] {"--name=b"}, environment));

        assertThat(config.name()).isEqualTo("b");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/y"));
        assertThat(log.messages())
                .containsExactlyInAnyOrder(
                        "ETCD_NAME is ignored: --name has a different value and takes precedence",
                        "ETCD_DATA_DIR is ignored: FAIRLEAD_DATA_DIR has a different value and takes precedence");
    }

    @Test
    void boolean_flag_accepts_an_optional_value() {
        for (String off : new String[] {"false", "f", "F", "FALSE", "0"}) {
            assertThat(parseConfig("--strict-reconfig-check=" + off).rules().strictReconfigCheck())
                    .as(off)
                    .isFalse();
        }
        assertThat(parseConfig("-strict-reconfig-check", "--name", "a").name()).isEqualTo("a");
        assertThat(parseConfig("--strict-reconfig-check", "false", "--name", "a")
                        .rules()
                        .strictReconfigCheck())
                .isFalse();
        assertRejected("'maybe' is not true or false", "--strict-reconfig-check=maybe");
    }

    @Test
    void durations_require_a_unit_in_flags_and_default_to_nanoseconds_in_files(@TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), "grpc-keepalive-interval: 60000000000\n");

        assertThat(parseConfig("--config-file", file.toString()).clients().keepAliveInterval())
                .hasMinutes(1);
        assertThat(parseConfig("--grpc-keepalive-interval=1h30m").clients().keepAliveInterval())
                .hasMinutes(90);
        assertRejected("is not a duration such as", "--grpc-keepalive-interval=60");
    }

    @Test
    void cluster_and_storage_options_are_parsed_as_in_etcd() {
        assertThat(parseConfig().rules()).isEqualTo(ClusterRules.DEFAULTS);
        assertThat(parseConfig("--quota-backend-bytes=-1").rules().quotaBackendBytes())
                .isEqualTo(-1);
        assertThat(parseConfig("--strict-reconfig-check=false").rules().strictReconfigCheck())
                .isFalse();
        assertThat(parseConfig("--force-new-cluster", "--name", "a").rules().forceNewCluster())
                .isTrue();
        assertThat(parseConfig("--max-learners", "3").rules().maxLearners()).isEqualTo(3);

        assertRejected("must be periodic or revision", "--auto-compaction-mode=daily");
    }

    @Test
    void auth_options_are_parsed_as_in_etcd() {
        assertThat(parseConfig().auth()).isEqualTo(AuthRules.DEFAULTS);
        assertThat(parseConfig("--auth-token=jwt,pub-key=a.pub", "--auth-token-ttl=60", "--bcrypt-cost=4")
                        .auth())
                .isEqualTo(new AuthRules("jwt,pub-key=a.pub", Duration.ofMinutes(1), 4, AuditRules.DEFAULTS));
        assertThat(parseConfig("--auth-token-ttl=0").auth().tokenTtl()).hasSeconds(300);

        assertRejected("--auth-token is 'cookie', must be simple", "--auth-token=cookie");
        assertRejected("--bcrypt-cost is 32, must be 4 to 31", "--bcrypt-cost=32");
    }

    @ParameterizedTest
    @CsvSource({
        "periodic, 0, 0",
        "periodic, 2, 7200000000000",
        "periodic, 30m, 1800000000000",
        "revision, 1000, 1000",
    })
    void retention_without_a_unit_means_hours_or_revisions(String mode, String retention, long expected) {
        ServerConfig config = parseConfig("--auto-compaction-mode=" + mode, "--auto-compaction-retention=" + retention);

        assertThat(config.rules().autoCompactionMode().name()).isEqualToIgnoringCase(mode);
        assertThat(config.rules().autoCompactionRetention()).isEqualTo(expected);
        assertRejected("number of revisions", "--auto-compaction-mode=revision", "--auto-compaction-retention=1h");
    }

    @Test
    void advertised_urls_default_to_the_listen_urls() {
        ServerConfig config =
                parseConfig("--listen-client-urls=http://10.1.2.3:4/", "--listen-peer-urls=http://10.1.2.3:5");

        assertThat(config.advertiseClientUrls()).containsExactly("http://10.1.2.3:4");
        assertThat(config.self().peerUrls()).containsExactly("http://10.1.2.3:5");
        assertThat(parseConfig("--initial-cluster=default=http://h:1/,b=http://i:1")
                        .self()
                        .peerUrls())
                .containsExactly("http://h:1");

        log.clear();
        parseConfig("--advertise-client-urls=http://0.0.0.0:2379");
        assertThat(log.messages()).singleElement().asString().contains("which clients cannot connect to");
    }

    @Test
    void tls_options_are_parsed_as_in_etcd(@TempDir Path directory) throws Exception {
        String peers =
                "peer-transport-security:\n  cert-file: p.crt\n  key-file: p.key\n  allowed-cn: [etcd peer, b]\n";
        Path file = Files.writeString(
                directory.resolve("c.yaml"),
                "listen-client-urls: https://127.0.0.1:2379\nlisten-peer-urls: https://127.0.0.1:2380\n"
                        + "client-transport-security:\n  auto-tls: true\n  allowed-cn: [a]\n" + peers);

        ServerConfig config = parseConfig("--config-file", file.toString());

        assertThat(config.listenPeer().isSecure()).isTrue();
        assertThat(config.self().peerUrls()).containsExactly("https://127.0.0.1:2380");
        assertThat(config.encryption().clients().isAutomatic()).isTrue();
        assertThat(config.encryption().clients().allowedNames()).containsExactly("a");
        assertThat(config.encryption().peers().inbound().key().path()).isEqualTo("p.key");
        assertThat(config.encryption().peers().allowedNames()).containsExactly("etcd peer", "b");
        assertThat(config.encryption().versions()).containsExactly("TLSv1.3", "TLSv1.2");
        assertThat(parseConfig("--tls-min-version=TLS1.3").encryption().versions())
                .containsExactly("TLSv1.3");
        assertThat(parseConfig(
                                "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305")
                        .encryption()
                        .ciphers())
                .startsWith("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
    }

    @Test
    void inconsistent_urls_and_tls_options_are_rejected() {
        String secure = "--listen-client-urls=https://127.0.0.1:2379";
        assertRejected("needs a certificate: set --cert-file and --key-file", secure);
        assertRejected(
                "--cert-file and --key-file must be set together, but --key-file is missing", secure, "--cert-file=a");
        assertRejected("use one scheme per port", secure, "--listen-metrics-urls=http://127.0.0.1:2379", "--auto-tls");
        assertRejected("needs a certificate: set --peer-cert-file", "--listen-peer-urls=https://127.0.0.1:2380");
        assertRejected(
                "use https:// for all peer URLs or for none",
                "--initial-cluster=default=http://localhost:2380,b=https://b:2380");
        assertRejected("self-signed certificates cannot be verified", "--peer-auto-tls", "--peer-client-cert-auth");
        assertRejected("must be TLS1.2 or TLS1.3", "--tls-min-version=1.2");
        assertRejected("'AES' is unknown or disabled", "--cipher-suites=AES");

        log.clear();
        parseConfig("--auto-tls");
        assertThat(log.messages())
                .containsExactly("client TLS options have no effect: --listen-client-urls has no https:// URL");
    }

    @Test
    void client_certificate_restriction_without_client_cert_auth_logs_a_warning() {
        parseConfig("--client-cert-allowed-hostname=a", "--listen-client-urls=https://localhost:2379", "--auto-tls");

        assertThat(log.messages()).singleElement().asString().endsWith("set --client-cert-auth");
    }

    @Test
    void unencrypted_non_loopback_listener_logs_one_warning() {
        parseConfig(
                "--listen-client-urls=http://0.0.0.0:2379,http://127.0.0.1:2379",
                "--advertise-client-urls=http://n1:2379");
        assertThat(log.messages())
                .singleElement()
                .asString()
                .startsWith("client traffic is not encrypted")
                .contains("at http://0.0.0.0:2379");

        log.clear();
        parseConfig("--listen-client-urls=http://127.0.0.2:2379,http://[::1]:2379,http://localhost:2379");
        assertThat(log.messages()).isEmpty();
    }

    @Test
    void invalid_options_are_rejected_with_a_remedy() {
        assertRejected("did you mean --data-dir", "--data-dri", "x");
        assertRejected("does not include this member", "--initial-cluster", "other=http://localhost:2380");
        assertRejected("not a URL like", "--listen-client-urls", "localhost");
        assertRejected("has the invalid port 237900", "--listen-client-urls", "http://127.0.0.1:237900");
        assertRejected("'1s' is not a whole number", "--election-timeout", "1s");
        assertRejected("--name needs a value", "--name", "--data-dir", "x");
        assertRejected("options begin with two hyphens", "\u2013name", "a");
        assertRejected("--log-level is 'loud'", "--log-level", "loud");
        assertRejected("at least 3 x --heartbeat-interval", "--election-timeout", "100");
        assertRejected("must be new or existing", "--initial-cluster-state", "old");
        assertRejected(
                "to several members", "--initial-cluster", "default=http://localhost:2380,b=http://localhost:2380");
    }
}
