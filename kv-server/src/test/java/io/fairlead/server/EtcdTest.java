package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Level;
import io.fairlead.server.settings.Program;
import io.fairlead.server.settings.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code bin/etcd} interprets flags, environment variables and configuration files written for etcd. */
class EtcdTest {
    @RegisterExtension
    final CapturedLog log = new CapturedLog("io.fairlead.server", Level.WARN);

    private static ServerConfig parseConfig(Map<String, String> environment, String commandLine) {
        String[] arguments = commandLine.isEmpty() ? new String[0] : commandLine.split(" ", -1);
        return Objects.requireNonNull(Settings.read(Program.ETCD, arguments, environment));
    }

    @Test
    void defaults_match_etcd() {
        ServerConfig config = parseConfig(Map.of(), "--name infra0");

        assertThat(config.dataDirectory()).isEqualTo(Path.of("infra0.etcd"));
        assertThat(config.heartbeatInterval()).hasMillis(100);
        assertThat(config.electionTimeout()).hasSeconds(1);
    }

    @Test
    void only_etcd_environment_variables_apply_and_must_not_duplicate_a_flag() {
        assertThat(parseConfig(Map.of("ETCD_NAME", "a", "FAIRLEAD_NAME", "b"), "")
                        .name())
                .isEqualTo("a");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> parseConfig(Map.of("ETCD_NAME", "a"), "--name a"))
                .withMessageContaining("--name is set both as a flag and as ETCD_NAME");
    }

    @Test
    void patroni_configuration_warns_only_about_unencrypted_traffic() {
        ServerConfig config = parseConfig(
                Map.of(
                        "ETCD_LISTEN_PEER_URLS",
                        "http://0.0.0.0:2380",
                        "ETCD_LISTEN_CLIENT_URLS",
                        "http://0.0.0.0:2379"),
                "--name etcd1 --initial-advertise-peer-urls http://etcd1:2380 --initial-cluster"
                        + " etcd1=http://etcd1:2380,etcd2=http://etcd2:2380 --initial-cluster-state new"
                        + " --initial-cluster-token tutorial --advertise-client-urls http://etcd1:2379");

        assertThat(config.members()).hasSize(2);
        assertThat(log.messages()).singleElement().asString().contains("not encrypted", "at http://0.0.0.0:2379");
    }

    @Test
    void kubernetes_static_pod_flags_without_tls_are_accepted() {
        ServerConfig config = parseConfig(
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
        assertThat(log.messages()).singleElement().asString().contains("not encrypted", "at http://10.0.0.1:2379");
    }

    @Test
    void kubernetes_static_pod_flags_enable_client_and_peer_tls() {
        ServerConfig config = parseConfig(
                Map.of(),
                "--advertise-client-urls=https://10.0.0.1:2379 --cert-file=/pki/server.crt --client-cert-auth=true"
                        + " --initial-advertise-peer-urls=https://10.0.0.1:2380 --initial-cluster=m1=https://10.0.0.1:2380"
                        + " --key-file=/pki/server.key --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379"
                        + " --listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://10.0.0.1:2380 --name=m1"
                        + " --peer-cert-file=/pki/peer.crt --peer-client-cert-auth=true --peer-key-file=/pki/peer.key"
                        + " --peer-trusted-ca-file=/pki/ca.crt --snapshot-count=10000 --trusted-ca-file=/pki/ca.crt");

        assertThat(config.listenClients()).allMatch(ServerConfig.HostPortUrl::isSecure);
        assertThat(config.encryption().peers().trustedCas().path()).isEqualTo("/pki/ca.crt");
        assertThat(log.messages()).isEmpty();
    }

    @Test
    void options_without_effect_are_explained_in_one_warning() {
        parseConfig(
                Map.of("ETCD_MAX_WALS", "3"),
                "--snapshot-count=5000 --enable-pprof --max-snapshots 5 --log-outputs=stderr");

        assertThat(log.messages())
                .singleElement()
                .asString()
                .contains("--snapshot-count, ETCD_MAX_WALS (the Raft log is truncated", "--enable-pprof (use Java")
                .doesNotContain("max-snapshots", "log-outputs");
    }

    @Test
    void unknown_flag_is_a_usage_error_but_an_invalid_value_is_not() {
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> parseConfig(Map.of(), "--data-dri /x"))
                .withMessageContaining("did you mean --data-dir?");
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> parseConfig(Map.of(), "--initial-cluster-state old"))
                .isNotInstanceOf(UsageException.class);
    }

    @Test
    void etcd_sample_configuration_file_is_accepted(@TempDir Path directory) throws Exception {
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

        ServerConfig config = parseConfig(Map.of(), "--config-file " + file);

        assertThat(config.rules().quotaBackendBytes()).isEqualTo(8L << 30);
        assertThat(log.messages()).hasSize(2);
        assertThat(log.messages().get(0)).contains("unknown option --something-of-tomorrow");
        assertThat(log.messages().get(1))
                .endsWith("have no effect in Fairlead: --enable-pprof (use Java Flight Recorder for profiling)");
    }

    @Test
    void flags_and_environment_variables_are_ignored_with_a_config_file(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("etcd.yaml"), "name: a\n");

        assertThat(parseConfig(Map.of("ETCD_NAME", "b"), "--name c --config-file " + file)
                        .name())
                .isEqualTo("a");
        assertThat(log.messages())
                .containsExactly(
                        "--config-file is the only source of options, so these are ignored: [--name, ETCD_NAME]");
    }
}
