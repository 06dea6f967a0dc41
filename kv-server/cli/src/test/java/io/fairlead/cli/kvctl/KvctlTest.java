package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.FreePort;
import io.fairlead.server.TestMember;
import io.fairlead.server.tls.Certificates;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the behavior of kvctl that differs from or goes beyond etcdctl. */
@TestInstance(Lifecycle.PER_CLASS)
class KvctlTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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

    private CommandRun kvctl(String... arguments) {
        return CommandRun.kvctl(Map.of("KVCTL_ENDPOINTS", endpoint()), "", arguments);
    }

    /** Runs kvctl as if on a terminal, and returns its output. */
    private String seen(String... arguments) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(screen, false, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(new ByteArrayInputStream(new byte[0]), stream, stream, true, true, true);
        int unused = Kvctl.run(terminal, CommandRun.withLongTimeouts(Map.of("KVCTL_ENDPOINTS", endpoint())), arguments);
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void a_value_cannot_act_on_a_screen_and_reaches_a_pipe_as_it_is() {
        String clearing = "\u001b[2J\u0007 \u202egnp.exe\tä\n";
        kvctl("put", "screen", clearing);

        assertThat(kvctl("get", "screen", "--print-value-only").out()).isEqualTo(clearing + "\n");
        assertThat(seen("get", "screen", "--print-value-only")).isEqualTo("\\x1b[2J\\a \\u202egnp.exe\tä\n\n");
    }

    @Test
    void keys_and_values_may_have_any_bytes() {
        String bytes = "\uDC80\uDCFF\u0000é";

        assertThat(CommandRun.kvctl(Map.of("KVCTL_ENDPOINTS", endpoint()), bytes, "put", bytes)
                        .exitCode())
                .isZero();

        assertThat(kvctl("get", bytes).out()).isEqualTo(bytes + "\n" + bytes + "\n");
    }

    @Test
    void members_are_lined_up_for_people_and_separated_by_commas_for_scripts() {
        assertThat(kvctl("member", "list").out())
                .contains(", started, default, http://")
                .doesNotContain("STATUS");
        assertThat(seen("member", "list")).contains("STATUS").doesNotContain(", started");
    }

    @Test
    void a_member_is_found_by_a_name_that_could_be_a_number() throws IOException {
        try (TestMember cafe = new TestMember("--name=cafe")) {
            assertThat(kvctl("--endpoints", "127.0.0.1:" + cafe.port(), "move-leader", "cafe")
                            .out())
                    .matches("Leadership transferred from (\\w+) to \\1\n");
        }
    }

    @Test
    void the_next_endpoint_is_asked_when_one_does_not_answer() {
        String both = "127.0.0.1:" + FreePort.next() + "," + endpoint();

        assertThat(kvctl("--endpoints", both, "put", "next", "1").out()).isEqualTo("OK\n");
    }

    @Test
    void an_error_names_the_member_and_says_what_helps() {
        String nobody = "127.0.0.1:" + FreePort.next();

        CommandRun failed = kvctl("--endpoints", nobody, "get", "a");

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out()).isEmpty();
        assertThat(failed.err())
                .startsWith("Error: connection refused (" + nobody + ")\n")
                .contains("check that the member is running")
                .doesNotContain("\tat ");
    }

    @Test
    void a_command_may_be_shortened_and_is_explained_when_it_is_wrong() {
        assertThat(kvctl("vers").out()).startsWith("kvctl version: ");
        assertThat(kvctl("get", "--nonsense", "a").err()).contains("--nonsense").contains("kvctl get --help");
        assertThat(kvctl("expalin").err()).contains("unknown command 'expalin'");
        assertThat(kvctl("get", "a", "b", "c").err()).contains("unexpected argument 'c'");
    }

    @Test
    void usage_errors_have_the_exit_codes_that_the_manual_lists() {
        assertThat(kvctl("get", "--nonsense", "a").exitCode()).isEqualTo(1);
        assertThat(kvctl("expalin").exitCode()).isEqualTo(1);
        assertThat(kvctl("get", "a", "b", "c").exitCode()).isEqualTo(1);
        assertThat(kvctl("lease", "grant").exitCode()).isEqualTo(128);
        assertThat(kvctl("get", "a", "--prefix", "--from-key").exitCode()).isEqualTo(128);
    }

    @Test
    void whoever_is_not_let_in_is_told_so_instead_of_what_members_lack() throws IOException {
        try (TestMember guarded = new TestMember()) {
            String at = "--endpoints=127.0.0.1:" + guarded.port();
            for (String command : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
                List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
                words.add(at);
                assertThat(kvctl(words.toArray(String[]::new)).exitCode())
                        .as(command)
                        .isZero();
            }

            assertThat(kvctl("explain", at).err()).contains("user name is empty", "--user NAME");
            assertThat(kvctl("top", at).err()).contains("user name is empty");
            assertThat(kvctl("endpoint", "status", at, "--user=root:wrong").err())
                    .contains("authentication failed")
                    .doesNotContain("\tat ");
            assertThat(kvctl("explain", at, "--user=root:secret").err()).isEmpty();
        }
    }

    @Test
    void a_watch_tells_what_changes_from_its_revision_on() throws Exception {
        kvctl("put", "watched/1", "one");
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
        kvctl("put", "watched/1", "two");
        kvctl("del", "watched/1");

        try {
            Awaitility.await()
                    .atMost(PATIENCE)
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
    void a_lock_is_kept_while_a_command_runs_and_ends_with_its_code() {
        assertThat(kvctl("lock", "build", "--ttl=3600", "--", "sh", "-c", "test -n \"$ETCD_LOCK_KEY\" && exit 7")
                        .exitCode())
                .isEqualTo(7);
        assertThat(kvctl("get", "--prefix", "build").out()).isEmpty();
    }

    @Test
    void every_command_has_an_example() {
        assertThat(leaves(Kvctl.fullCommandLine()))
                .hasSizeGreaterThan(40)
                .allSatisfy(command -> assertThat(
                                command.getCommandSpec().usageMessage().footer())
                        .as(command.getCommandSpec().qualifiedName())
                        .isNotEmpty());
    }

    @Test
    void has_every_command_and_option_of_etcdctl_and_etcdutl() throws IOException {
        List<String> missing = new ArrayList<>();
        try (InputStream in = Objects.requireNonNull(KvctlTest.class.getResourceAsStream("/kvctl/etcd-words.txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                CommandLine command = Kvctl.fullCommandLine();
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

    private static List<CommandLine> leaves(CommandLine command) {
        if (command.getSubcommands().isEmpty()) {
            return List.of(command);
        }
        List<CommandLine> leaves = new ArrayList<>();
        command.getSubcommands().values().forEach(below -> leaves.addAll(leaves(below)));
        return leaves;
    }

    @Test
    void certificates_are_shown_and_asked_for(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory, "authority");
        certificates.sign("member");
        certificates.sign("root");
        int port = FreePort.next();
        try (TestMember encrypted = new TestMember(
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--cert-file=" + certificates.crt("member"),
                "--key-file=" + certificates.key("member"),
                "--client-cert-auth",
                "--trusted-ca-file=" + certificates.crt("authority"))) {
            assertThat(encrypted.port()).isNotEqualTo(port);
            String endpoint = "https://127.0.0.1:" + port;

            CommandRun trusted = kvctl(
                    "--endpoints=" + endpoint,
                    "--cacert=" + certificates.crt("authority"),
                    "--cert=" + certificates.crt("root"),
                    "--key=" + certificates.key("root"),
                    "put",
                    "secret",
                    "1");
            CommandRun unknown = kvctl("--endpoints=" + endpoint, "get", "secret");

            assertThat(trusted.out()).isEqualTo("OK\n");
            assertThat(unknown.exitCode()).isEqualTo(1);
            assertThat(unknown.err()).contains("TLS handshake failed").contains("--cacert");
        }
    }
}
