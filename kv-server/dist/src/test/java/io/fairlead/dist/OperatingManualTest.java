package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.backup.BackupTool;
import io.fairlead.cli.kvctl.Kvctl;
import io.fairlead.cli.raftlog.RaftLogTool;
import io.fairlead.cli.recovery.ForceNewCluster;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.FreePort;
import io.fairlead.server.Main;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell commands of the security and operations pages, in the order in which a reader follows them. */
@Tag("extended")
class OperatingManualTest {
    /**
     * Shell commands that wait until the members started by the manual's TLS page are ready. The page itself omits this
     * step.
     */
    private static final String WAIT_SCRIPT = """
            ready() { curl -s --cacert ca.crt --cert root.crt --key root.key "https://127.0.0.1:$1/readyz" | grep -q ok; }
            for port in 2379 22379 32379; do
              for i in $(seq 300); do ready $port && break; sleep 0.2; done
            done
            """;

    @TempDir
    Path directory;

    private static List<String> extractShellBlocks(String... pages) throws IOException {
        List<String> blocks = new ArrayList<>();
        for (String page : pages) {
            blocks.addAll(DocumentationShell.readShellBlocks(page));
        }
        return blocks;
    }

    private static String extractShellScript(String... pages) throws IOException {
        return String.join("", extractShellBlocks(pages));
    }

    @Test
    void security_pages_enable_tls_authentication_and_limits() throws Exception {
        DocumentationShell.assumeInstalled("openssl", "curl", "etcdctl");
        String script =
                extractShellBlocks("security/tls.md", "security/authentication.md", "security/rate-limits.md").stream()
                        .map(block -> block.contains("member 1 ") ? block + WAIT_SCRIPT : block)
                        .collect(Collectors.joining());
        for (String port : List.of("32380", "22380", "32379", "22379", "2380", "2379")) {
            script = script.replaceAll("\\b" + port + "\\b", String.valueOf(FreePort.next()));
        }

        String output = new DocumentationShell(directory, Map.of("kv-server", Main.class.getName())).runScript(script);

        assertThat(output)
                .contains("\"health\":\"true\"")
                .contains("Authentication Enabled")
                .contains("/orders/1\npaid\n")
                .contains("etcdserver: permission denied\n")
                .contains("etcdserver: limit exceeded: 1 keys below /orders/");
    }

    @Test
    void teams_page_separates_two_teams_and_opens_discovery() throws Exception {
        DocumentationShell.assumeInstalled("curl");
        String clients = findFreePortPrefix("");
        String peers = findFreePortPrefix(clients);
        String script = extractShellScript("security/teams.md")
                .replaceAll("\\b1237(?=1\\b)", clients)
                .replaceAll("\\b1238(?=1\\b)", peers);

        String output = new DocumentationShell(
                        directory, Map.of("kv-server", Main.class.getName(), "kvctl", Kvctl.class.getName()))
                .runScript(script);

        assertThat(script).doesNotContain("@sys/");
        assertThat(output.substring(output.indexOf("Role orders created")))
                .doesNotContain("Error:")
                .containsSubsequence(
                        "write service 'orders-*'",
                        "Authentication Enabled",
                        "\"host\":\"10.1.0.7\"",
                        "\"version\":",
                        "\"services\":[{",
                        "orders-api",
                        "permission denied",
                        "permission denied",
                        "Token orders-consul revoked",
                        "Role legacy may read service *",
                        "\"host\":\"10.1.0.7\"",
                        "eureka, legacy\ndns, legacy\n");
    }

    /**
     * Returns a replacement for a port prefix in the manual, such as 1237, that gives a free port when a member's
     * number is appended.
     */
    private static String findFreePortPrefix(String other) {
        while (true) {
            String prefix = String.valueOf(FreePort.next() / 10);
            if (!prefix.equals(other)
                    && IntStream.rangeClosed(1, 4)
                            .allMatch(member -> FreePort.isFree(Integer.parseInt(prefix + member)))) {
                return prefix;
            }
        }
    }

    @Test
    void membership_pages_bootstrap_change_and_recover_a_cluster() throws Exception {
        DocumentationShell.assumeInstalled("etcdctl");

        String clients = findFreePortPrefix("");
        String peers = findFreePortPrefix(clients);

        String output = new DocumentationShell(
                        directory,
                        Map.of(
                                "kv-server",
                                Main.class.getName(),
                                "force-new-cluster",
                                ForceNewCluster.class.getName(),
                                "raftlog",
                                RaftLogTool.class.getName()))
                .runScript(extractShellScript(
                                "deployment/bootstrapping.md",
                                "operations/membership.md",
                                "operations/disaster-recovery.md")
                        .replace("1237", clients)
                        .replace("1238", peers));

        assertThat(output)
                .containsSubsequence(
                        "ETCD_NAME=\"n4\"",
                        "greeting\nhello\n",
                        "removed from cluster",
                        "ETCD_NAME=\"n3\"",
                        "greeting\nhello\n",
                        "raft/1/log: ok",
                        "Nothing was changed.",
                        "The new cluster ID is ",
                        "greeting\nhello\n");
    }

    /** Creates a single-member cluster and a certificate to inspect. */
    private static final String SETUP_SCRIPT = """
            kv-server --data-dir new --listen-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380 \\
              --initial-cluster default=http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 &
            openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj "/CN=n1" -keyout n1.key -out n1.crt 2> /dev/null
            export ETCDCTL_API=3
            until etcdctl --endpoints http://127.0.0.1:2379 get x; do sleep 0.2; done
            """;

    @Test
    void troubleshooting_page_inspects_a_member_and_restores_deleted_data() throws Exception {
        DocumentationShell.assumeInstalled("openssl", "curl", "etcdctl");
        String script = SETUP_SCRIPT + extractShellScript("operations/troubleshooting.md");
        for (String port : List.of("2380", "2379")) {
            script = script.replaceAll("\\b" + port + "\\b", String.valueOf(FreePort.next()));
        }

        String output = new DocumentationShell(directory, Map.of("kv-server", Main.class.getName())).runScript(script);

        assertThat(output)
                .containsSubsequence(
                        "\"name\":\"default\"",
                        "ok",
                        "compacted revision",
                        "Finished defragmenting",
                        "notAfter=",
                        "\"calls\":",
                        "orders/17\npaid\norders/18\nopen\n",
                        "\"action\":\"published\"");
    }

    @Test
    void backup_page_restores_an_earlier_revision_and_migrates_from_and_to_etcd() throws Exception {
        DocumentationShell.assumeInstalled("etcd", "etcdctl");
        String clients = findFreePortPrefix("");
        String peers = findFreePortPrefix(clients);

        String output = new DocumentationShell(
                        directory,
                        Map.of(
                                "kv-server",
                                Main.class.getName(),
                                "kv-backup",
                                BackupTool.class.getName(),
                                "kvctl",
                                Kvctl.class.getName()))
                .runScript(extractShellScript("operations/backup.md")
                        .replace("1237", clients)
                        .replace("1238", peers));

        assertThat(output)
                .containsSubsequence(
                        ".db: ok, revisions 1 to ",
                        "now.db: ok, revisions 1 to 3",
                        "created restored/n3",
                        "greeting\nhello\n",
                        "created n5",
                        "moved\nin\n",
                        "| TOTAL KEYS |");
        String hash = output.replaceFirst("(?s).*\n(\\d+), 2, -1\n.*", "$1");
        assertThat(output).contains(clients + "5, " + hash + ", 2\n");
    }

    @Test
    void history_page_rolls_back_exports_and_imports_keys() throws Exception {
        String clients = findFreePortPrefix("");
        String peers = findFreePortPrefix(clients);

        String output = new DocumentationShell(
                        directory, Map.of("kv-server", Main.class.getName(), "kvctl", Kvctl.class.getName()))
                .runScript(extractShellScript("operations/history.md")
                        .replace("1237", clients)
                        .replace("1238", peers));

        assertThat(output)
                .containsSubsequence(
                        "changed",
                        "created",
                        "/shop/color\nred\n",
                        "- red\n+ blue\n",
                        "Rolled back 2 keys to revision 3",
                        "/shop/color\nred\n/shop/size\n10\n",
                        "color: red\nsize: '10'\n",
                        "Changed 2 of 2 keys.");
    }

    @Test
    void kvctl_page_runs_a_transaction_a_lock_and_the_diagnostics() throws Exception {
        String clients = findFreePortPrefix("");
        String peers = findFreePortPrefix(clients);

        String output = new DocumentationShell(
                        directory, Map.of("kv-server", Main.class.getName(), "kvctl", Kvctl.class.getName()))
                .runScript(extractShellScript("reference/kvctl.md")
                        .replace("1237", clients)
                        .replace("1238", peers));

        assertThat(output)
                .containsSubsequence(
                        "OK\n",
                        "greeting\nhello\n",
                        "SUCCESS\n\nOK\n\ngreeting\ngoodbye\n",
                        "holding the lock nightly/",
                        "leader",
                        "median latency");
    }
}
