package io.fairlead.server.adapter.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web console in a real browser against real members. */
@Tag("exhaustive")
class ConsoleTest {
    private static final Path NODE_CLIENTS = Path.of("target/clients").toAbsolutePath();
    private static final Path SCRIPTS =
            Path.of("src/test/resources/clients/console").toAbsolutePath();
    private static final Path PAGES = Path.of("src/main/resources/io/fairlead/server/adapter/console");

    private static final String DAILY_TASKS = "findCause drain publish releaseCanary copyDocuments findChanges";

    /** Matches a translatable string, {@code t('...')}, which may contain escaped quotes. */
    private static final Pattern SENTENCE = Pattern.compile("\\bt\\('((?:[^'\\\\]|\\\\.)*)'");

    private static final Pattern IMPORT = Pattern.compile("(?m)^import .* from '([^']+)'");

    @TempDir
    private Path directory;

    private int linesRead;

    /** Returns the environment for Node.js, or skips the test if there is no browser. */
    private static Map<String, String> browserEnvironmentOrSkip() throws Exception {
        Map<String, String> environment =
                Map.of("NODE_PATH", NODE_CLIENTS.resolve("node_modules").toString());
        assumeTrue(
                ClientProgram.runsSuccessfully(environment, List.of("node", "-e", "require('playwright-core')")),
                "npm's playwright-core is not installed: see .ci/run, which puts it into " + NODE_CLIENTS);
        assumeTrue(
                Files.exists(Path.of("/usr/bin/chromium")), "there is no /usr/bin/chromium: apt-get install chromium");
        return environment;
    }

    @Test
    void team_sees_its_own_data_and_root_manages_grants_and_tokens() throws Exception {
        Map<String, String> environment = browserEnvironmentOrSkip();
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            String instance = "{\"host\":\"10.1.0.7\",\"ttlSeconds\":0}";
            http.send("PUT", "/registry/v1/services/%3Cscript%3Ealert(1)%3C%2Fscript%3E/instances/1", instance);
            for (String team : List.of("orders", "billing")) {
                http.send("PUT", "/registry/v1/services/" + team + "/instances/1?namespace=prod", instance);
                String content = "name: hunter\ntoken: |\n  hunter2\n";
                http.send("PUT", "/config/v1/documents/" + team + ".yml?namespace=prod", content);
                member.put("app/" + team + "/a", 0);
            }
            String token = AuthFixture.enableAuth(http)
                    .addUser(
                            "alice",
                            "write service orders* prod",
                            "write document orders* prod",
                            "read consul-key app/orders/")
                    .addRole("guests", "read service <script>*")
                    .setAnonymousRole("http", "guests")
                    .createToken("laptop", "alice");
            List<String> command =
                    List.of("node", SCRIPTS.resolve("guest.js").toString(), "http://127.0.0.1:" + member.port(), token);
            try (ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStepsReportedByBrowser(browser, "seeOwnKeys done");
            }
        }
    }

    @Test
    void namespace_administrator_manages_a_team_whose_user_changes_password_and_tokens() throws Exception {
        runBrowserScriptOnOneMember("self-service.js", "warned delegated done");
    }

    @Test
    void concurrent_changes_are_merged_and_a_second_user_reviews_a_change_request() throws Exception {
        Map<String, String> environment = browserEnvironmentOrSkip();
        Path keys = Files.writeString(directory.resolve("encrypt.keys"), "a-key-for-the-console-test\n");
        try (TestMember member = new TestMember("--encrypt-key-file=" + keys)) {
            String token = AuthFixture.enableAuth(new HttpTester(member.port()))
                    .addUser("alice", "write document * prod", "read document * test")
                    .addUser("bob", "write document * prod")
                    .createToken("script", "root");
            List<String> command = new ArrayList<>(List.of(
                    "node", SCRIPTS.resolve("review.js").toString(), "http://127.0.0.1:" + member.port(), token));
            Stream.ofNullable(System.getProperty("pictures")).forEach(command::add);
            try (ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStepsReportedByBrowser(
                        browser,
                        "maskSecrets mergeEdits mergeCanaries findAndEncrypt propose review overrideAndClose findWaiting reviewTokenRequest setQuota done");
            }
        }
    }

    @Test
    void administrator_and_team_complete_console_tasks_while_members_fail() throws Exception {
        Map<String, String> environment = browserEnvironmentOrSkip();
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.setOptions("--registry-check-allow=127.0.0.0/8");
            cluster.startAll();
            int consoleMember = (cluster.findLeader() + 1) % 3;
            int first = (consoleMember + 2) % 3;
            int second = (consoleMember + 1) % 3;
            List<String> command = new ArrayList<>(
                    List.of("node", SCRIPTS.resolve("fleet.js").toString(), cluster.clientUrl(consoleMember)));
            Stream.ofNullable(System.getProperty("pictures")).forEach(command::add);
            SampleFleet fleet = new SampleFleet(new HttpTester(cluster.clientPort(consoleMember)));
            try (fleet;
                    ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStepsReportedByBrowser(
                        browser,
                        "seeOverview editKeys addTeam " + DAILY_TASKS + " seeOnlyOwnData " + DAILY_TASKS
                                + " stopLeader");
                // A paused member accepts connections and never responds, which is worse than a crash.
                cluster.pause(first);
                awaitStepsReportedByBrowser(browser, "loseMember stopFollower");
                cluster.pause(second);
                awaitStepsReportedByBrowser(browser, "loseQuorum usePhoneInChinese resumeFollower");
                cluster.resume(second);
                awaitStepsReportedByBrowser(browser, "replaceMember done");
            }
            assertThat(Files.readString(cluster.logFile(consoleMember)))
                    .contains("service lost all instances: service=ledger namespace=prod")
                    .containsPattern("leader changed: old=n\\d new=n\\d gap_ms=\\d+")
                    .doesNotContain(" ERROR ");
        }
    }

    @Test
    void one_sign_in_lasts_across_tabs_members_and_failures_and_is_useless_to_other_pages() throws Exception {
        Map<String, String> environment = browserEnvironmentOrSkip();
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.setOptions("--cors=*", "--session-cookie-domain=fairlead.test");
            cluster.startAll();
            int leader = cluster.findLeader();
            String token = AuthFixture.enableAuth(new HttpTester(cluster.clientPort(leader)))
                    .addUser("alice", "write document *", "write consul-key forged")
                    .createToken("script", "root");
            List<String> command = new ArrayList<>(
                    List.of("node", SCRIPTS.resolve("sessions.js").toString(), token));
            Stream.of(0, 1, 2).forEach(i -> command.add("" + cluster.clientPort((leader + i) % 3)));
            try (ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStepsReportedByBrowser(browser, "stopLeader");
                cluster.kill(leader);
                awaitStepsReportedByBrowser(browser, "stopFollower");
                cluster.kill((leader + 1) % 3);
                awaitStepsReportedByBrowser(browser, "done");
            }
        }
    }

    @Test
    void banner_reports_self_preservation_on_every_page_until_it_ends() throws Exception {
        runBrowserScriptOnOneMember("self-preservation.js", "seeBanner resumeHeartbeats endSelfPreservation done");
    }

    @Test
    void pages_show_details_page_lists_report_lost_requests_and_work_in_many_tabs() throws Exception {
        runBrowserScriptOnOneMember(
                "details.js", "seeDisplayName seeTags pageHistory findDeleted cancelWithoutResponse openManyTabs done");
    }

    @Test
    void operator_drains_a_host_edits_instances_and_dismisses_a_service() throws Exception {
        runBrowserScriptOnOneMember(
                "maintenance.js",
                "drainHost editInstances dismiss seeUnreachedCallers done",
                "--zookeeper-port=" + FreePort.next());
    }

    private void runBrowserScriptOnOneMember(String script, String tasks, String... options) throws Exception {
        Map<String, String> environment = browserEnvironmentOrSkip();
        try (TestMember member = new TestMember(options)) {
            List<String> command = new ArrayList<>(
                    List.of("node", SCRIPTS.resolve(script).toString(), "http://127.0.0.1:" + member.port()));
            Stream.ofNullable(System.getProperty("pictures")).forEach(command::add);
            try (ClientProgram browser = new ClientProgram(environment, command)) {
                awaitStepsReportedByBrowser(browser, tasks);
            }
        }
    }

    /** Waits until the browser script has reported each task, in order. Each task has its own timeout. */
    private void awaitStepsReportedByBrowser(ClientProgram browser, String tasks) {
        for (String task : tasks.split(" ", -1)) {
            int line = linesRead++;
            await(task)
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> browser.outputLines().size() > line);
            assertThat(browser.outputLines().get(line))
                    .as(() -> String.join("\n", browser.outputLines()))
                    .isEqualTo(task);
        }
    }

    @Test
    void webhook_is_set_up_and_shows_the_state_of_its_deliveries() throws Exception {
        runBrowserScriptOnOneMember("webhooks.js", "done");
    }

    @Test
    void every_console_string_has_a_chinese_translation() throws IOException {
        String chinese = Files.readString(PAGES.resolve("chinese.js"));
        List<String> missing = new ArrayList<>();
        try (Stream<Path> files = Files.list(PAGES)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".js")).toList()) {
                SENTENCE.matcher(Files.readString(file))
                        .results()
                        .map(sentence -> "'" + sentence.group(1) + "':")
                        .filter(sentence -> !chinese.contains(sentence))
                        .forEach(missing::add);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void start_page_is_small_and_has_a_strict_content_security_policy() throws IOException, URISyntaxException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            HttpResult index = http.send("GET", "/ui/");

            assertThat(headerOrEmpty(index, "content-security-policy"))
                    .contains("default-src 'none'", "script-src 'self' 'sha256-")
                    .doesNotContain("unsafe");
            assertThat(headerOrEmpty(http.send("GET", "/", "", "accept", "text/html"), "location"))
                    .isEqualTo("./ui/");
            assertThat(http.send("GET", "/ui/..%2FConsole.class").status()).isEqualTo(404);
            int bytes = 0;
            List<String> files = new ArrayList<>(List.of("style.css", "main.js", "overview.js"));
            for (int i = 0; i < files.size(); i++) {
                HttpResult file = http.send("GET", "/ui/" + files.get(i));
                assertThat(file.status()).as(files.get(i)).isEqualTo(200);
                bytes += file.body().length();
                IMPORT.matcher(file.body())
                        .results()
                        .map(found -> found.group(1))
                        .map(name ->
                                name.equals("htm/preact") ? "lib/htm/preact/standalone.module.js" : name.substring(2))
                        .filter(name -> !files.contains(name))
                        .forEach(files::add);
            }
            assertThat(bytes).as("%s, not compressed", files).isLessThan(100_000);
        }
    }

    @Test
    void console_can_use_a_separate_port_or_be_disabled() throws IOException {
        int port = FreePort.next();
        try (TestMember member = new TestMember("--console-port=" + port)) {
            assertThat(new HttpTester(member.port()).send("GET", "/ui/").status())
                    .isEqualTo(404);
            HttpTester consoleClient = new HttpTester(port);
            assertThat(headerOrEmpty(consoleClient.send("GET", "/", "", "accept", "text/html"), "location"))
                    .isEqualTo("./ui/");
            assertThat(consoleClient.send("GET", "/ui/").status()).isEqualTo(200);
            assertThat(consoleClient.send("GET", "/cluster/v1/members").status())
                    .isEqualTo(200);
            assertThat(consoleClient
                            .send("POST", "/v3/maintenance/status", "{}")
                            .status())
                    .isEqualTo(200);
        }
        try (TestMember member = new TestMember("--console-port=-1")) {
            assertThat(new HttpTester(member.port()).send("GET", "/ui/").status())
                    .isEqualTo(404);
        }
    }

    private static String headerOrEmpty(HttpResult response, String name) {
        return response.headers().firstValue(name).orElse("");
    }
}
