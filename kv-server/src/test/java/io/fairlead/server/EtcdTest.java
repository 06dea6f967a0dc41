package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fairlead.server.settings.Program;
import io.fairlead.server.settings.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests how {@code bin/etcd} interprets flags, environment variables and configuration files written for etcd. */
class EtcdTest {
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
        return (Logger) LoggerFactory.getLogger(EtcdTest.class.getPackageName());
    }

    private List<String> said() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static ServerConfig read(Map<String, String> environment, String commandLine) {
        String[] arguments = commandLine.isEmpty() ? new String[0] : commandLine.split(" ", -1);
        return Objects.requireNonNull(Settings.read(Program.ETCD, arguments, environment));
    }

    @Test
    void defaults_are_etcds() {
        ServerConfig config = read(Map.of(), "--name infra0");

        assertThat(config.dataDirectory()).isEqualTo(Path.of("infra0.etcd"));
        assertThat(config.heartbeatInterval()).hasMillis(100);
        assertThat(config.electionTimeout()).hasSeconds(1);
    }

    @Test
    void only_etcds_variables_count_and_not_beside_the_same_flag() {
        assertThat(read(Map.of("ETCD_NAME", "a", "FAIRLEAD_NAME", "b"), "").name())
                .isEqualTo("a");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read(Map.of("ETCD_NAME", "a"), "--name a"))
                .withMessageContaining("--name is set both as a flag and as ETCD_NAME");
    }

    @Test
    void a_member_of_patroni_is_warned_of_plain_text_and_of_nothing_else() {
        ServerConfig config = read(
                Map.of(
                        "ETCD_LISTEN_PEER_URLS",
                        "http://0.0.0.0:2380",
                        "ETCD_LISTEN_CLIENT_URLS",
                        "http://0.0.0.0:2379"),
                "--name etcd1 --initial-advertise-peer-urls http://etcd1:2380 --initial-cluster"
                        + " etcd1=http://etcd1:2380,etcd2=http://etcd2:2380 --initial-cluster-state new"
                        + " --initial-cluster-token tutorial --advertise-client-urls http://etcd1:2379");

        assertThat(config.members()).hasSize(2);
        assertThat(said()).singleElement().asString().contains("not encrypted", "at http://0.0.0.0:2379");
    }

    @Test
    void a_static_pod_of_kubernetes_without_tls_has_its_metrics_apart() {
        ServerConfig config = read(
                Map.of(),
                "--advertise-client-urls=http://10.0.0.1:2379 --data-dir=/var/lib/etcd"
                        + " --experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s"
                        + " --initial-advertise-peer-urls=http://10.0.0.1:2380 --initial-cluster=m1=http://10.0.0.1:2380"
                        + " --listen-client-urls=http://127.0.0.1:2379,http://10.0.0.1:2379"
                        + " --listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=http://10.0.0.1:2380"
                        + " --name=m1 --snapshot-count=10000 --feature-gates=CompactHashCheck=true");

        assertThat(config.listenMetrics()).hasToString("[127.0.0.1:2381]");
        assertThat(config.watchProgressInterval()).hasSeconds(5);
        assertThat(config.rules().checksAtStart()).isTrue();
        assertThat(config.rules().comparesCompactions()).isTrue();
        assertThat(said()).singleElement().asString().contains("not encrypted", "at http://10.0.0.1:2379");
    }

    @Test
    void a_static_pod_of_kubernetes_speaks_tls_with_everybody() {
        ServerConfig config = read(
                Map.of(),
                "--advertise-client-urls=https://10.0.0.1:2379 --cert-file=/pki/server.crt --client-cert-auth=true"
                        + " --initial-advertise-peer-urls=https://10.0.0.1:2380 --initial-cluster=m1=https://10.0.0.1:2380"
                        + " --key-file=/pki/server.key --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379"
                        + " --listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://10.0.0.1:2380 --name=m1"
                        + " --peer-cert-file=/pki/peer.crt --peer-client-cert-auth=true --peer-key-file=/pki/peer.key"
                        + " --peer-trusted-ca-file=/pki/ca.crt --snapshot-count=10000 --trusted-ca-file=/pki/ca.crt");

        assertThat(config.listenClients()).allMatch(ServerConfig.HostPortUrl::isSecure);
        assertThat(config.encryption().peers().authorities().path()).isEqualTo("/pki/ca.crt");
        assertThat(said()).isEmpty();
    }

    @Test
    void one_warning_says_why_something_changes_nothing() {
        read(
                Map.of("ETCD_MAX_WALS", "3"),
                "--snapshot-count=5000 --enable-pprof --max-snapshots 5 --log-outputs=stderr");

        assertThat(said())
                .singleElement()
                .asString()
                .contains("--snapshot-count, ETCD_MAX_WALS (the Raft log is truncated", "--enable-pprof (use Java")
                .doesNotContain("max-snapshots", "log-outputs");
    }

    @Test
    void a_wrong_flag_is_told_from_other_mistakes() {
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> read(Map.of(), "--data-dri /x"))
                .withMessageContaining("did you mean --data-dir?");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> read(Map.of(), "--initial-cluster-state old"))
                .isNotInstanceOf(UsageException.class);
    }

    @Test
    void the_file_that_comes_with_etcd_is_taken(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("etcd.conf.yml"), """
                name: 'default'
                data-dir:
                snapshot-count: 10000
                quota-backend-bytes: 8.589934592e+09
                cors:
                discovery-fallback: 'proxy'
                proxy: 'off'
                client-transport-security:
                  cert-file:
                  client-cert-auth: false
                log-outputs: [stderr]
                auto-compaction-mode: periodic
                auto-compaction-retention: "1"
                cipher-suites: [
                  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
                ]
                enable-pprof: true
                something-of-tomorrow: 1
                """);

        ServerConfig config = read(Map.of(), "--config-file " + file);

        assertThat(config.rules().quotaBackendBytes()).isEqualTo(8L << 30);
        assertThat(said()).hasSize(2);
        assertThat(said().get(0)).contains("unknown option --something-of-tomorrow");
        assertThat(said().get(1))
                .endsWith("have no effect in Fairlead: --enable-pprof (use Java Flight Recorder for profiling)");
    }

    @Test
    void beside_a_file_flags_and_variables_neither_count_nor_contradict_each_other(@TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(directory.resolve("etcd.yaml"), "name: a\n");

        assertThat(read(Map.of("ETCD_NAME", "b"), "--name c --config-file " + file)
                        .name())
                .isEqualTo("a");
        assertThat(said())
                .containsExactly(
                        "--config-file is the only source of options, so these are ignored: [--name, ETCD_NAME]");
    }
}
