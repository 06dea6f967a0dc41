package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the behavior of kvctl that differs from or goes beyond etcdctl. */
@TestInstance(Lifecycle.PER_CLASS)
class KvctlTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private TestMember member;

    @BeforeAll
    void start() throws IOException {
        member = new TestMember();
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    private String endpoint() {
        return "127.0.0.1:" + member.port();
    }

    private CommandRun runKvctl(String... arguments) {
        return CommandRun.runKvctl(Map.of("KVCTL_ENDPOINTS", endpoint()), "", arguments);
    }

    /** Runs kvctl as if on a terminal, and returns its output. */
    private String runOnTerminal(String... arguments) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(screen, false, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(new ByteArrayInputStream(new byte[0]), stream, stream, true, true, true);
        int unused = Kvctl.run(terminal, CommandRun.withLongTimeouts(Map.of("KVCTL_ENDPOINTS", endpoint())), arguments);
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void control_characters_are_escaped_on_a_terminal_but_not_in_a_pipe() {
        String clearing = "\u001b[2J\u0007 \u202egnp.exe\tä\n";
        runKvctl("put", "screen", clearing);

        assertThat(runKvctl("get", "screen", "--print-value-only").out()).isEqualTo(clearing + "\n");
        assertThat(runOnTerminal("get", "screen", "--print-value-only")).isEqualTo("\\x1b[2J\\a \\u202egnp.exe\tä\n\n");
    }

    @Test
    void keys_and_values_may_have_any_bytes() {
        String bytes = "\uDC80\uDCFF\u0000é";

        assertThat(CommandRun.runKvctl(Map.of("KVCTL_ENDPOINTS", endpoint()), bytes, "put", bytes)
                        .exitCode())
                .isZero();

        assertThat(runKvctl("get", bytes).out()).isEqualTo(bytes + "\n" + bytes + "\n");
    }

    @Test
    void member_list_is_aligned_on_a_terminal_and_comma_separated_in_a_pipe() {
        assertThat(runKvctl("member", "list").out())
                .contains(", started, default, http://")
                .doesNotContain("STATUS");
        assertThat(runOnTerminal("member", "list")).contains("STATUS").doesNotContain(", started");
    }

    @Test
    void member_name_that_looks_like_a_hex_id_is_resolved_as_a_name() throws IOException {
        try (TestMember cafe = new TestMember("--name=cafe")) {
            assertThat(runKvctl("--endpoints", "127.0.0.1:" + cafe.port(), "move-leader", "cafe")
                            .out())
                    .matches("Leadership transferred from (\\w+) to \\1\n");
        }
    }

    @Test
    void request_fails_over_to_next_endpoint() {
        String both = "127.0.0.1:" + FreePort.next() + "," + endpoint();

        assertThat(runKvctl("--endpoints", both, "put", "next", "1").out()).isEqualTo("OK\n");
    }

    @Test
    void connection_error_includes_endpoint_and_hint() {
        String closedEndpoint = "127.0.0.1:" + FreePort.next();

        CommandRun failed = runKvctl("--endpoints", closedEndpoint, "get", "a");

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out()).isEmpty();
        assertThat(failed.err())
                .startsWith("Error: connection refused (" + closedEndpoint + ")\n")
                .contains("check that the member is running")
                .doesNotContain("\tat ");
    }

    @Test
    void abbreviated_commands_work_and_usage_errors_are_explained() {
        assertThat(runKvctl("vers").out()).startsWith("kvctl version: ");
        assertThat(runKvctl("get", "--nonsense", "a").err())
                .contains("--nonsense")
                .contains("kvctl get --help");
        assertThat(runKvctl("expalin").err()).contains("unknown command 'expalin'");
        assertThat(runKvctl("get", "a", "b", "c").err()).contains("unexpected argument 'c'");
    }

    @Test
    void usage_errors_have_the_exit_codes_that_the_manual_lists() {
        assertThat(runKvctl("get", "--nonsense", "a").exitCode()).isEqualTo(1);
        assertThat(runKvctl("expalin").exitCode()).isEqualTo(1);
        assertThat(runKvctl("get", "a", "b", "c").exitCode()).isEqualTo(1);
        assertThat(runKvctl("lease", "grant").exitCode()).isEqualTo(128);
        assertThat(runKvctl("get", "a", "--prefix", "--from-key").exitCode()).isEqualTo(128);
    }

    @Test
    void diagnostic_commands_report_authentication_errors_instead_of_member_failures() throws IOException {
        try (TestMember guarded = new TestMember()) {
            String at = "--endpoints=127.0.0.1:" + guarded.port();
            for (String command : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
                List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
                words.add(at);
                assertThat(runKvctl(words.toArray(String[]::new)).exitCode())
                        .as(command)
                        .isZero();
            }

            assertThat(runKvctl("explain", at).err()).contains("user name is empty", "--user NAME");
            assertThat(runKvctl("top", at).err()).contains("user name is empty");
            assertThat(runKvctl("endpoint", "status", at, "--user=root:wrong").err())
                    .contains("authentication failed")
                    .doesNotContain("\tat ");
            assertThat(runKvctl("explain", at, "--user=root:secret").err()).isEmpty();
        }
    }

    @Test
    void watch_prints_changes_from_the_start_revision() throws Exception {
        runKvctl("put", "watched/1", "one");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
                false,
                false,
                false);
        Thread watching = new Thread(() -> {
            int unused = Kvctl.run(
                    terminal,
                    CommandRun.withLongTimeouts(Map.of("KVCTL_ENDPOINTS", endpoint())),
                    "watch",
                    "--prefix",
                    "watched/",
                    "--rev",
                    "1",
                    "--prev-kv");
        });
        watching.start();
        runKvctl("put", "watched/1", "two");
        runKvctl("del", "watched/1");

        try {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> out.toString(StandardCharsets.UTF_8).equals("""
                                    PUT
                                    watched/1
                                    one
                                    PUT
                                    watched/1
                                    one
                                    watched/1
                                    two
                                    DELETE
                                    watched/1
                                    two
                                    watched/1

                                    """));
        } finally {
            watching.interrupt();
            watching.join();
        }
    }

    @Test
    void lock_is_held_while_command_runs_and_returns_its_exit_code() {
        assertThat(runKvctl("lock", "build", "--ttl=3600", "--", "sh", "-c", "test -n \"$ETCD_LOCK_KEY\" && exit 7")
                        .exitCode())
                .isEqualTo(7);
        assertThat(runKvctl("get", "--prefix", "build").out()).isEmpty();
    }

    @Test
    void every_command_has_an_example() {
        assertThat(leafCommands(Kvctl.fullCommandLine()))
                .hasSizeGreaterThan(40)
                .allSatisfy(command -> assertThat(
                                command.getCommandSpec().usageMessage().footer())
                        .as(command.getCommandSpec().qualifiedName())
                        .isNotEmpty());
    }

    @Test
    void has_every_command_and_option_of_etcdctl_and_etcdutl() throws IOException {
        CommandLine root = Kvctl.fullCommandLine();
        List<String> missing = new ArrayList<>();
        try (InputStream in = Objects.requireNonNull(KvctlTest.class.getResourceAsStream("/kvctl/etcd-words.txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                CommandLine command = root;
                for (String word : line.split(" ", -1)) {
                    if (word.startsWith("--")) {
                        if (!command.getCommandSpec().optionsMap().containsKey(word)) {
                            missing.add(line + ": " + word);
                        }
                    } else {
                        command =
                                Objects.requireNonNull(command.getSubcommands().get(word), line);
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    private static List<CommandLine> leafCommands(CommandLine command) {
        if (command.getSubcommands().isEmpty()) {
            return List.of(command);
        }
        List<CommandLine> leaves = new ArrayList<>();
        command.getSubcommands().values().forEach(below -> leaves.addAll(leafCommands(below)));
        return leaves;
    }

    @Test
    @Tag("extended")
    void mutual_tls_succeeds_with_certificates_and_fails_with_a_hint_without(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("member");
        certificates.issueCertificate("root");
        int port = FreePort.next();
        try (TestMember encrypted = new TestMember(
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--cert-file=" + certificates.certificateFile("member"),
                "--key-file=" + certificates.keyFile("member"),
                "--client-cert-auth",
                "--trusted-ca-file=" + certificates.certificateFile("authority"))) {
            assertThat(encrypted.port()).isNotEqualTo(port);
            String endpoint = "https://127.0.0.1:" + port;

            CommandRun trusted = runKvctl(
                    "--endpoints=" + endpoint,
                    "--cacert=" + certificates.certificateFile("authority"),
                    "--cert=" + certificates.certificateFile("root"),
                    "--key=" + certificates.keyFile("root"),
                    "put",
                    "secret",
                    "1");
            CommandRun unknown = runKvctl("--endpoints=" + endpoint, "get", "secret");

            assertThat(trusted.out()).isEqualTo("OK\n");
            assertThat(unknown.exitCode()).isEqualTo(1);
            assertThat(unknown.err()).contains("TLS handshake failed").contains("--cacert");
        }
    }

    @Test
    void abbreviations_of_released_commands_keep_their_meaning() throws Exception {
        assertThat(runKvctl("conf", "de", "--help").out())
                .isEqualTo(runKvctl("config", "delete", "--help").out());
        CommandLine parser = Kvctl.fullCommandLine().setAbbreviatedSubcommandsAllowed(true);
        for (String line : Files.readAllLines(Path.of("src/test/resources/released-commands.txt"))) {
            String parent = line.substring(0, line.indexOf(':'));
            List<String> names = List.of(line.substring(parent.length() + 2).split(" ", -1));
            for (String name : names) {
                String expected = resolve(parser, parent + " " + name);
                for (int length = 1; length < name.length(); length++) {
                    String typed = name.substring(0, length);
                    if (!typed.endsWith("-")
                            && names.stream()
                                            .filter(other -> other.startsWith(typed))
                                            .count()
                                    == 1) {
                        String command = parent + " " + typed;
                        assertThat(resolve(parser, command)).as(command).isEqualTo(expected);
                    }
                }
            }
        }
    }

    private static String resolve(CommandLine parser, String command) {
        String[] arguments = (command.substring("kvctl ".length()) + " --help").split(" ", -1);
        List<CommandLine> path = parser.parseArgs(Kvctl.expanded(arguments)).asCommandLineList();
        return path.get(path.size() - 1).getCommandSpec().qualifiedName();
    }
}
