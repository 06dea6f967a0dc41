package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the files that {@code kvctl cluster} writes, and a cluster that runs from them. */
class ClusterCommandsTest {
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a A., duplicate",
        "fd00::1 [FD00:0::1], duplicate",
        "localhost 127.0.0.1, duplicate",
        "../a, invalid host",
        "a:2379, invalid host",
        "10.0.0.256, invalid host",
        "010.0.0.1, invalid host",
        "0.0.0.0, invalid host",
        "a 127.0.0.1, loopback",
        "10.0.0.1 fd00::1, IP version",
        "a --consul-datacenter=a.b, --consul-datacenter",
        "a --days=0, --days",
        "a --peer-port=2379, --peer-port"
    })
    void invalid_input_is_named_and_leaves_no_files(String arguments, String message) {
        CommandRun run = cluster("init " + arguments);
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.err()).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void files_are_private_and_never_overwritten() throws Exception {
        succeed(cluster("init root ca b.example fd00::1 fd00::2 --san lb.example"));
        Map<Path, String> before = new HashMap<>();
        try (Stream<Path> all = Files.walk(root())) {
            for (Path path : all.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                        .endsWith("------");
                if (Files.isRegularFile(path)) {
                    before.put(path, Files.readString(path));
                }
            }
        }
        assertThat(before.values())
                .containsOnlyOnce(
                        before.get(root().resolve("ca/ca.key")), before.get(root().resolve("ca/peer-ca.key")));
        assertThat(cluster("init a").err()).contains("already exists");
        assertThat(cluster("add root").err()).contains("already exists");
        succeed(cluster("add fd00::3"));
        succeed(cluster("renew"));
        before.forEach((path, text) -> assertThat(path).hasContent(text));

        Files.write(root().resolve("ca/ca.key"), Files.readAllBytes(root().resolve("ca/peer-ca.key")));
        assertThat(cluster("add c").err()).contains("ca.key is not the key of ca.crt");
        assertThat(root().resolve("hosts").toFile().list()).hasSize(6);
    }

    @Test
    void removed_host_is_in_no_list_and_can_be_added_again() throws Exception {
        succeed(cluster("init a fd00::1"));
        succeed(shell("echo 'log-level: warn' >>hosts/a/fairlead.yaml"));
        succeed(cluster("add c"));
        succeed(cluster("remove FD00:0::1"));

        assertThat(shell("grep -r fd00: hosts prometheus kvctl.env").out()).isEmpty();
        assertThat(root().resolve("kvctl.env")).content().contains("=https://a:2379,https://c:2379\n", "root:");
        assertThat(root().resolve("hosts/a/fairlead.yaml"))
                .content()
                .contains("\"a=https://a:2380,c=https://c:2380\"\ninitial-cluster-token", "log-level: warn");
        assertThat(root().resolve("removed-ip6-fd00--1-1/peer.key")).exists();
        assertThat(cluster("remove b").err()).contains("unknown host 'b'", "[a, c]");
        succeed(cluster("remove c"));
        assertThat(cluster("remove a").err()).contains("only host");
        assertThat(succeed(cluster("add c"))).doesNotContain("fd00");
        assertThat(succeed(cluster("re"))).contains("renewed-1");
    }

    @Test
    void added_member_has_the_datacenter_of_its_cluster() throws Exception {
        succeed(cluster("init a --consul-datacenter=east"));
        succeed(cluster("add b"));
        assertThat(root().resolve("hosts/b/fairlead.yaml")).content().contains("consul-datacenter: \"east\"");

        // An earlier kvctl named none, so its members serve any name.
        Path settings = root().resolve("cluster.json");
        Files.writeString(settings, Files.readString(settings).replaceFirst(",\\s*\"datacenter.*", ""));
        succeed(cluster("add c"));
        assertThat(root().resolve("hosts/c/fairlead.yaml")).content().doesNotContain("datacenter");
    }

    @Test
    @Tag("extended")
    void cluster_starts_secure_grows_and_is_scraped() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/prometheus")),
                "there is no Prometheus: apt-get install prometheus");
        int client = FreePort.next();
        int peer = FreePort.next();
        init("127.0.0.1 127.0.0.2 127.0.0.3", client, peer);
        startMembers("127.0.0.1", "127.0.0.2", "127.0.0.3");
        succeed(kvctl("put greeting hello"));
        assertThat(kvctl("get greeting --user=").err()).contains("user name is empty");

        succeed(cluster("renew --days=1000"));
        succeed(shell("cp -r renewed-1/. hosts"));
        succeed(cluster("add 127.0.0.4"));
        succeed(kvctl("member add 127.0.0.4 --peer-urls=https://127.0.0.4:" + peer));
        startMembers("127.0.0.4");
        String web = "127.0.0.1:" + FreePort.next();
        start(
                "prometheus",
                "/usr/bin/prometheus",
                "--config.file=" + root().resolve("prometheus/prometheus.yml"),
                "--storage.tsdb.path=tsdb",
                "--web.listen-address=" + web);
        eventually(() -> assertThat(succeed(kvctl("get greeting --endpoints=https://127.0.0.4:" + client)))
                .contains("hello"));
        eventually(() -> succeed(shell("for host in hosts/*; do ls $host/backups/*.db || exit; done")));
        succeed(shell("openssl s_client -connect 127.0.0.2:" + client
                + " | openssl x509 | cmp - renewed-1/127.0.0.2/server.crt"));

        succeed(shell("openssl req -new -key hosts/127.0.0.1/peer.key -subj /CN=fairlead-peer"
                + " | openssl x509 -req -CA ca/ca.crt -CAkey ca/ca.key -set_serial 1 -out client.crt"));
        String asPeer = "curl -sS --noproxy '*' --cacert ca/peer-ca.crt https://127.0.0.2:" + peer
                + "/version --key hosts/127.0.0.1/peer.key --cert ";
        succeed(shell(asPeer + "hosts/127.0.0.1/peer.crt"));
        assertThat(shell(asPeer + "client.crt").exitCode()).isNotZero();

        eventually(() -> assertThat(succeed(shell("curl -sS --noproxy '*' http://" + web
                        + "/api/v1/query -d 'query=sum(etcd_server_has_leader)'")))
                .contains(",\"4\"]"));
    }

    @Test
    @Tag("exhaustive")
    void lost_disks_never_lead_to_an_empty_or_open_cluster() throws Exception {
        String[] hosts = {"127.0.0.1", "127.0.0.2", "127.0.0.3"};
        init(String.join(" ", hosts), FreePort.next(), FreePort.next());
        startMembers(hosts);
        succeed(kvctl("put greeting hello"));
        succeed(kvctl("snapshot save", root().resolve("saved.db").toString()));
        eventually(() -> succeed(shell("for host in hosts/*; do ls $host/backups/*.db || exit; done")));

        processes.get(0).destroyForcibly().waitFor();
        processes.get(1).destroyForcibly().waitFor();
        eventually(() -> assertThat(kvctl("explain").out()).contains("127.0.0.2 is unreachable", "1 of 3 voting"));

        // One lost disk, and the peers start later.
        stop();
        succeed(shell("rm -r hosts/127.0.0.1/data"));
        launch(hosts[0]);
        awaitLog(hosts[0], "--initial-backup-file");
        startMembers(hosts[1], hosts[2]);
        awaitReady(hosts[0]);

        stop();
        succeed(shell("rm -r hosts/*/data"));
        assertRefusal(hosts, "has backups of an earlier one");

        // The steps of the manual.
        succeed(shell("sed -i '/^initial-root-password-file/d' hosts/*/local.yaml"
                + " && echo \"initial-backup-file: \\\"$PWD/saved.db\\\"\" | tee -a hosts/*/local.yaml"));
        startMembers(hosts);
        assertThat(succeed(kvctl("get greeting"))).contains("hello");
        succeed(shell("sed -i '/^initial-backup-file/d' hosts/*/local.yaml"));

        stop();
        succeed(shell("rm -r hosts/*/data hosts/*/backups"));
        assertRefusal(hosts, "without authentication");
    }

    private void assertRefusal(String[] hosts, String reason) throws Exception {
        launch(hosts);
        for (String host : hosts) {
            awaitLog(host, reason);
        }
        assertThat(kvctl("put anonymous 1 --user= --command-timeout=2s").exitCode())
                .isNotZero();
        stop();
    }

    private void awaitLog(String host, String text) {
        eventually(() -> assertThat(directory.resolve(host + ".log")).content().contains(text));
    }

    private void init(String hosts, int client, int peer) throws Exception {
        succeed(cluster("init " + hosts + " --client-port=" + client + " --peer-port=" + peer + " --metrics-port="
                + FreePort.next()));
        succeed(shell(". ./kvctl.env && env | grep ^KVCTL_"))
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> environment.put(pair[0], pair[1]));
    }

    private Path root() {
        return directory.resolve("the team's $files");
    }

    private CommandRun cluster(String arguments) {
        return kvctl("cluster " + arguments, "--dir=" + root());
    }

    private CommandRun kvctl(String words, String... more) {
        return CommandRun.runKvctl(
                environment,
                "",
                Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more)).toArray(String[]::new));
    }

    private CommandRun shell(String script) throws Exception {
        return CommandRun.runProgram(Map.of(), "", List.of("sh", "-c", "cd \"$0\" && " + script, root().toString()));
    }

    private static String succeed(CommandRun run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private void startMembers(String... hosts) throws IOException {
        launch(hosts);
        awaitReady(hosts);
    }

    private void launch(String... hosts) throws IOException {
        for (String host : hosts) {
            List<String> command = new ArrayList<>(MemberProcess.javaCommandOfThisBuild());
            command.addAll(List.of(
                    "-Djava.io.tmpdir=" + directory,
                    "io.fairlead.server.Main",
                    "--config-file=" + root().resolve("hosts/" + host + "/local.yaml")));
            start(host, command.toArray(String[]::new));
        }
    }

    private void awaitReady(String... hosts) {
        for (String host : hosts) {
            String url = "$(sed -n 's/^listen-metrics-urls: \"\\(.*\\)\"/\\1/p' hosts/" + host + "/local.yaml)/readyz";
            eventually(() ->
                    succeed(shell("cat ../" + host + ".log >&2; curl -fsS --noproxy '*' --cacert ca.crt " + url)));
        }
    }

    private void start(String name, String... command) throws IOException {
        processes.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start());
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    @Test
    void datacenter_with_capital_letters_is_shown_as_clients_must_write_it() {
        assertThat(cluster("init a --consul-datacenter=Berlin").err()).contains("lower case: berlin");
    }
}
