package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.Kvctl;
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
        String script = extractShellBlocks("security/tls.md", "security/authentication.md").stream()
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
                .contains("etcdserver: permission denied\n");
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
}
