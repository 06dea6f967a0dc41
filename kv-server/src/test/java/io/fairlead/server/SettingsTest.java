package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests the parsing of flags, environment variables and configuration files, including the error messages. */
class SettingsTest {
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger().addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger().detachAppender(log);
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(SettingsTest.class.getPackageName());
    }

    private List<String> said() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static ServerConfig read(String... arguments) {
        return Objects.requireNonNull(Settings.read(arguments, Map.of()));
    }

    private static void assertRefused(String message, String... arguments) {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read(arguments))
                .withMessageContaining(message);
    }

    @Test
    void without_options_it_is_a_single_member_with_etcds_ids() {
        ServerConfig config = read();

        assertThat(config.self().id()).isEqualTo(0x8e9e05c52164694dL);
        assertThat(config.clusterId()).isEqualTo(0xcdf818194e3a8c32L);
        assertThat(config.dataDirectory()).isEqualTo(Path.of("default.fairlead"));
        assertThat(config.listenClients()).containsExactly(new ServerConfig.HostPortUrl("localhost", 2379));
    }

    @Test
    void options_are_understood_in_all_forms_that_go_programs_take() {
        assertThat(read("-name", "default", "--heartbeat-interval=20").heartbeatInterval())
                .hasMillis(20);
    }

    @Test
    void the_environment_counts_and_contradictions_are_refused() {
        Map<String, String> environment = Map.of("FAIRLEAD_DATA_DIR", "/x");

        assertThat(Objects.requireNonNull(Settings.read(new String[0], environment))
                        .dataDirectory())
                .isEqualTo(Path.of("/x"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Settings.read(new String[] {"--data-dir", "/y"}, environment))
                .withMessageContaining("FAIRLEAD_DATA_DIR");
    }

    @Test
    void a_file_is_the_only_source(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("c.yaml");
        Files.writeString(file, "name: a\ninitial-advertise-peer-urls: http://h:1\ninitial-cluster: a=http://h:1\n");

        assertThat(read("--config-file", file.toString(), "--name", "ignored").name())
                .isEqualTo("a");
        assertThat(said())
                .containsExactly("--config-file is the only source of options, so these are ignored: [--name]");

        Files.writeString(file, "data-dri: a\n");
        assertRefused("did you mean --data-dir", "--config-file", file.toString());
    }

    @Test
    void variables_that_mean_nothing_are_named() {
        Settings.read(
                new String[0],
                Map.of(
                        "FAIRLEAD_DATADIR", "/x",
                        "ETCD_NMAE", "a",
                        "FAIRLEAD_SERVICE_HOST", "10.0.0.1",
                        "FAIRLEAD_PORT_2379_TCP", "tcp://10.0.0.1:2379",
                        "FAIRLEAD_JAVA_OPTS", "-Xmx1g",
                        "PATH", "/bin"));

        assertThat(said())
                .containsExactlyInAnyOrder(
                        "FAIRLEAD_DATADIR is ignored: unknown option; did you mean FAIRLEAD_DATA_DIR?",
                        "ETCD_NMAE is ignored: unknown option; did you mean ETCD_NAME?");
    }

    @Test
    void an_empty_value_is_the_default_wherever_it_stands(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), "data-dir:\nelection-timeout:\nname: ''\n");

        assertThat(read("--data-dir", "", "--name=")).isEqualTo(read());
        assertThat(read("--config-file", file.toString())).isEqualTo(read());
        assertThat(Settings.read(new String[0], Map.of("FAIRLEAD_DATA_DIR", "")))
                .isEqualTo(read());
    }

    @Test
    void what_stands_around_a_value_by_accident_is_no_part_of_it() {
        ServerConfig config = Objects.requireNonNull(
                Settings.read(new String[0], Map.of("FAIRLEAD_NAME", "\"n1\"", "FAIRLEAD_DATA_DIR", "/x\r")));

        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/x"));
    }

    @Test
    void the_last_of_several_flags_counts() {
        assertThat(read("--name", "a", "--name", "b").name()).isEqualTo("b");
        assertThat(said()).containsExactly("--name is set more than once; the last value is used");
    }

    @Test
    void etcds_configuration_is_taken_as_far_as_nothing_is_missed(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("etcd.yaml");
        String common = "name: a\nwal-dir:\nsnapshot-count: 5000\nproxy: 'off'\nauto-compaction-retention: '0'\n";
        Files.writeString(file, common + "client-transport-security:\n  cert-file:\n  client-cert-auth: false\n");

        assertThat(read("--config-file", file.toString()).name()).isEqualTo("a");
        assertThat(said().get(0)).contains("--snapshot-count").doesNotContain("wal-dir", "cert");

        Files.writeString(file, common + "discovery: http://10.0.0.1\n");
        assertRefused("--discovery is an etcd option that is not supported", "--config-file", file.toString());
    }

    @Test
    void etcds_variables_count_where_fairleads_say_nothing() {
        Map<String, String> environment = Map.of("ETCD_NAME", "a", "ETCD_DATA_DIR", "/x", "FAIRLEAD_DATA_DIR", "/y");

        ServerConfig config = Objects.requireNonNull(Settings.read(new String[] {"--name=b"}, environment));

        assertThat(config.name()).isEqualTo("b");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/y"));
        assertThat(said())
                .containsExactlyInAnyOrder(
                        "ETCD_NAME is ignored: --name has a different value and takes precedence",
                        "ETCD_DATA_DIR is ignored: FAIRLEAD_DATA_DIR has a different value and takes precedence");
    }

    @Test
    void a_switch_stands_alone_or_has_its_value_behind_it() {
        for (String off : new String[] {"false", "f", "F", "FALSE", "0"}) {
            assertThat(read("--strict-reconfig-check=" + off).rules().strictReconfigCheck())
                    .as(off)
                    .isFalse();
        }
        assertThat(read("-strict-reconfig-check", "--name", "a").name()).isEqualTo("a");
        assertThat(read("--strict-reconfig-check", "false", "--name", "a")
                        .rules()
                        .strictReconfigCheck())
                .isFalse();
        assertRefused("'maybe' is not true or false", "--strict-reconfig-check=maybe");
    }

    @Test
    void durations_have_units_and_are_nanoseconds_in_files(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), "grpc-keepalive-interval: 60000000000\n");

        assertThat(read("--config-file", file.toString()).clients().keepAliveInterval())
                .hasMinutes(1);
        assertThat(read("--grpc-keepalive-interval=1h30m").clients().keepAliveInterval())
                .hasMinutes(90);
        assertRefused("is not a duration such as", "--grpc-keepalive-interval=60");
    }

    @Test
    void what_holds_for_the_cluster_and_its_store_is_read_as_etcd_does() {
        assertThat(read().rules()).isEqualTo(ClusterRules.DEFAULTS);
        assertThat(read("--quota-backend-bytes=-1").rules().quotaBackendBytes()).isEqualTo(-1);
        assertThat(read("--strict-reconfig-check=false").rules().strictReconfigCheck())
                .isFalse();
        assertThat(read("--force-new-cluster", "--name", "a").rules().forceNewCluster())
                .isTrue();
        assertThat(read("--max-learners", "3").rules().maxLearners()).isEqualTo(3);

        assertRefused("must be periodic or revision", "--auto-compaction-mode=daily");
    }

    @Test
    void what_holds_for_users_is_read_as_etcd_does() {
        assertThat(read().auth()).isEqualTo(AuthRules.DEFAULTS);
        assertThat(read("--auth-token=jwt,pub-key=a.pub", "--auth-token-ttl=60", "--bcrypt-cost=4")
                        .auth())
                .isEqualTo(new AuthRules("jwt,pub-key=a.pub", Duration.ofMinutes(1), 4, AuditRules.DEFAULTS));
        assertThat(read("--auth-token-ttl=0").auth().tokenTtl()).hasSeconds(300);

        assertRefused("--auth-token is 'cookie', must be simple", "--auth-token=cookie");
        assertRefused("--bcrypt-cost is 32, must be 4 to 31", "--bcrypt-cost=32");
    }

    @ParameterizedTest
    @CsvSource({
        "periodic, 0, 0",
        "periodic, 2, 7200000000000",
        "periodic, 30m, 1800000000000",
        "revision, 1000, 1000",
    })
    void a_retention_without_a_unit_counts_hours_or_revisions(String mode, String retention, long expected) {
        ServerConfig config = read("--auto-compaction-mode=" + mode, "--auto-compaction-retention=" + retention);

        assertThat(config.rules().autoCompactionMode().name()).isEqualToIgnoringCase(mode);
        assertThat(config.rules().autoCompactionRetention()).isEqualTo(expected);
        assertRefused("number of revisions", "--auto-compaction-mode=revision", "--auto-compaction-retention=1h");
    }

    @Test
    void others_are_told_to_go_where_a_member_listens() {
        ServerConfig config = read("--listen-client-urls=http://10.1.2.3:4/", "--listen-peer-urls=http://10.1.2.3:5");

        assertThat(config.advertiseClientUrls()).containsExactly("http://10.1.2.3:4");
        assertThat(config.self().peerUrls()).containsExactly("http://10.1.2.3:5");
        assertThat(read("--initial-cluster=default=http://h:1/,b=http://i:1")
                        .self()
                        .peerUrls())
                .containsExactly("http://h:1");

        log.list.clear();
        read("--advertise-client-urls=http://0.0.0.0:2379");
        assertThat(said()).singleElement().asString().contains("which clients cannot connect to");
    }

    @Test
    void encryption_is_read_as_etcd_does(@TempDir Path directory) throws Exception {
        String peers =
                "peer-transport-security:\n  cert-file: p.crt\n  key-file: p.key\n  allowed-cn: [etcd peer, b]\n";
        Path file = Files.writeString(
                directory.resolve("c.yaml"),
                "listen-client-urls: https://127.0.0.1:2379\nlisten-peer-urls: https://127.0.0.1:2380\n"
                        + "client-transport-security:\n  auto-tls: true\n  allowed-cn: [a]\n" + peers);

        ServerConfig config = read("--config-file", file.toString());

        assertThat(config.listenPeer().isSecure()).isTrue();
        assertThat(config.self().peerUrls()).containsExactly("https://127.0.0.1:2380");
        assertThat(config.encryption().clients().isAutomatic()).isTrue();
        assertThat(config.encryption().clients().allowedNames()).containsExactly("a");
        assertThat(config.encryption().peers().own().key().path()).isEqualTo("p.key");
        assertThat(config.encryption().peers().allowedNames()).containsExactly("etcd peer", "b");
        assertThat(config.encryption().versions()).containsExactly("TLSv1.3", "TLSv1.2");
        assertThat(read("--tls-min-version=TLS1.3").encryption().versions()).containsExactly("TLSv1.3");
        assertThat(read("--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305")
                        .encryption()
                        .ciphers())
                .startsWith("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
    }

    @Test
    void urls_and_certificates_must_go_together() {
        String secure = "--listen-client-urls=https://127.0.0.1:2379";
        assertRefused("needs a certificate: set --cert-file and --key-file", secure);
        assertRefused(
                "--cert-file and --key-file must be set together, but --key-file is missing", secure, "--cert-file=a");
        assertRefused("use one scheme per port", secure, "--listen-metrics-urls=http://127.0.0.1:2379", "--auto-tls");
        assertRefused("needs a certificate: set --peer-cert-file", "--listen-peer-urls=https://127.0.0.1:2380");
        assertRefused(
                "use https:// for all peer URLs or for none",
                "--initial-cluster=default=http://localhost:2380,b=https://b:2380");
        assertRefused("self-signed certificates cannot be verified", "--peer-auto-tls", "--peer-client-cert-auth");
        assertRefused("must be TLS1.2 or TLS1.3", "--tls-min-version=1.2");
        assertRefused("'AES' is unknown or disabled", "--cipher-suites=AES");

        log.list.clear();
        read("--auto-tls");
        assertThat(said())
                .containsExactly("client TLS options have no effect: --listen-client-urls has no https:// URL");
    }

    @Test
    void rules_for_certificates_that_nobody_is_asked_for_are_warned_of() {
        read("--client-cert-allowed-hostname=a", "--listen-client-urls=https://localhost:2379", "--auto-tls");

        assertThat(said()).singleElement().asString().endsWith("set --client-cert-auth");
    }

    @Test
    void plain_text_that_others_can_read_is_warned_of_once() {
        read(
                "--listen-client-urls=http://0.0.0.0:2379,http://127.0.0.1:2379",
                "--advertise-client-urls=http://n1:2379");
        assertThat(said())
                .singleElement()
                .asString()
                .startsWith("client traffic is not encrypted")
                .contains("at http://0.0.0.0:2379");

        log.list.clear();
        read("--listen-client-urls=http://127.0.0.2:2379,http://[::1]:2379,http://localhost:2379");
        assertThat(said()).isEmpty();
    }

    @Test
    void mistakes_are_answered_with_what_to_change() {
        assertRefused("did you mean --data-dir", "--data-dri", "x");
        assertRefused("does not include this member", "--initial-cluster", "other=http://localhost:2380");
        assertRefused("not a URL like", "--listen-client-urls", "localhost");
        assertRefused("has the invalid port 237900", "--listen-client-urls", "http://127.0.0.1:237900");
        assertRefused("'1s' is not a whole number", "--election-timeout", "1s");
        assertRefused("--name needs a value", "--name", "--data-dir", "x");
        assertRefused("options begin with two hyphens", "\u2013name", "a");
        assertRefused("--log-level is 'loud'", "--log-level", "loud");
        assertRefused("at least 3 x --heartbeat-interval", "--election-timeout", "100");
        assertRefused("must be new or existing", "--initial-cluster-state", "old");
        assertRefused(
                "to several members", "--initial-cluster", "default=http://localhost:2380,b=http://localhost:2380");
    }
}
