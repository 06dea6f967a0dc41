package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console and kvctl with three members and npm's oidc-provider. The steps are in {@code sso.js}. */
@Tag("exhaustive")
class SingleSignOnTest {
    private static final String SECRET = "a secret: with +, % and / in its text";

    @Test
    void people_sign_in_and_their_access_follows_the_provider(@TempDir Path directory) throws Exception {
        Map<String, String> environment = CommandRun.withLongTimeouts(Map.of(
                "NODE_PATH",
                Path.of("../target/clients/node_modules").toAbsolutePath().toString(),
                "CLASSPATH",
                System.getProperty("java.class.path"),
                "XDG_CONFIG_HOME",
                directory.toString()));
        assumeTrue(
                Files.exists(Path.of("/usr/bin/chromium"))
                        && ClientProgram.runsSuccessfully(
                                environment, List.of("node", "-e", "require.resolve('oidc-provider')")),
                "Chromium or npm's oidc-provider is not installed: see .ci/run");
        Certificates certificates = new Certificates(directory, "provider-ca");
        certificates.issueCertificate("provider");
        String issuer = "https://localhost:" + FreePort.next();
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.setOptions(
                    "--oidc-issuer=" + issuer,
                    "--oidc-client-id=fairlead",
                    "--oidc-refresh-interval=1s",
                    "--oidc-ca-file=" + certificates.certificateFile("provider-ca"),
                    "--oidc-client-secret-file="
                            + Files.writeString(directory.resolve("client secret"), "\uFEFF" + SECRET + "\r\n"),
                    "--audit-log-path=-");
            cluster.startAll();
            int leader = cluster.findLeader();
            int console = (leader + 1) % 3;
            String token = AuthFixture.enableAuth(new HttpTester(cluster.clientPort(leader)))
                    .addRole("orders", "write document * orders")
                    .addRole("staff")
                    .createToken("script", "root");
            List<String> command = List.of(
                    "node",
                    "../src/test/resources/clients/console/sso.js",
                    issuer,
                    certificates.certificateFile("provider").toString(),
                    certificates.keyFile("provider").toString(),
                    SECRET,
                    cluster.clientUrl(console),
                    cluster.clientUrl((leader + 2) % 3),
                    token,
                    System.getProperty("java.home") + "/bin/java",
                    System.getProperty("pictures", ""));
            try (ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStep(browser, "hangProvider");
                cluster.kill(leader);
                awaitStep(browser, "done");
            }
            String log = Files.readString(cluster.logFile(console));
            assertThat(log).doesNotContain(" ERROR ", SECRET);
            assertThat(log.lines())
                    .anyMatch(line -> line.contains("oidc:alice") && line.contains("/oidc/device/poll"))
                    .anyMatch(line -> line.contains("algorithm none"));
        }
    }

    private static void awaitStep(ClientProgram browser, String step) {
        await().atMost(Duration.ofMinutes(6))
                .failFast(() -> assertThat(browser.outputLines()).noneMatch(line -> line.startsWith("failed")))
                .untilAsserted(() -> assertThat(browser.outputLines()).contains(step));
    }
}
