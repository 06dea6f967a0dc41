package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.common.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl config apply}, change requests and the lists of activity, with authentication. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplyCommandTest {
    private final Map<String, String> tokens = new HashMap<>();
    private TestMember member;
    private AuthFixture auth;

    @TempDir
    Path directory;

    @BeforeAll
    void start() throws IOException {
        member = new TestMember();
        auth = AuthFixture.enableAuth(new HttpTester(member.port()))
                .addUser("alice", "write namespace team-*")
                .addUser("bob", "write namespace team-*")
                .addUser("reader", "read namespace team-*");
        List.of("root", "alice", "bob", "reader").forEach(user -> tokens.put(user, auth.createToken(user, user)));
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    private Map<String, String> environment(String user) {
        return CommandRun.withLongTimeouts(Map.of(
                "KVCTL_ENDPOINTS",
                "127.0.0.1:" + member.port(),
                "KVCTL_TOKEN",
                tokens.getOrDefault(user, ""),
                "EDITOR",
                "echo 'edited: 1' >>"));
    }

    private String run(String user, int exitCode, String command) {
        CommandRun run = CommandRun.runKvctl(
                environment(user),
                "",
                command.replace("DIR", directory.toString()).split(" ", -1));
        assertThat(run.exitCode()).as("%s: %s", command, run).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    private String config(int exitCode, String command) {
        return run("alice", exitCode, "config " + command);
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private void publish(String path, String text) {
        auth.sendAsRoot("PUT", "/config/v1/documents/" + path, text);
    }

    @Test
    void git_checkout_is_applied_at_one_revision_and_then_has_no_drift() throws Exception {
        CommandRun.runProgram(Map.of(), "", List.of("git", "init", directory.toString()));
        write(".gitignore", "*-local.yml\n");
        write("shared.yml", "shared: 1\n");
        write("prod/README.md", "# Configuration");
        write("prod/a-local.yml", "debug: true");
        write("prod/a.yml", "\uFEFFpool: 10\r\npassword: hunter2\r\n");
        write("prod/PAY/empty file.properties", "");
        Files.writeString(directory.resolve("prod/wide.json"), "{\"a\": \"订单\"}", UTF_16);
        Files.createSymbolicLink(directory.resolve("prod/link.yml"), Path.of("../shared.yml"));
        String apply = "apply DIR/prod -n team-git";

        assertThat(run("reader", 6, "config " + apply + " --dry-run"))
                .contains(
                        "ignored     README.md",
                        "ignored     a-local.yml",
                        "+pool: 10",
                        "PAY/empty file",
                        "4 new",
                        "a.yml: untracked in Git")
                .doesNotContain("hunter2");
        assertThat(config(1, apply)).contains("add --yes");
        assertThat(config(0, apply + " --yes -w json"))
                .contains("\"applied\":true")
                .doesNotContain("hunter2");
        assertThat(Json.MAPPER.readTree(config(0, "events -n team-git -w json")).findValuesAsText("revision").stream()
                        .distinct())
                .hasSize(1);
        assertThat(config(0, "get wide.json -n team-git --stale")).isEqualTo("{\"a\": \"订单\"}");
        write("prod/a.yml", "pool: 10\npassword: hunter2\n");
        assertThat(config(0, apply + " --dry-run --prune")).contains("4 unchanged");

        auth.sendAsRoot("GET", "/config/v1/documents/a.yml?namespace=team-git&client=orders-1", "");
        publish("a.yml?namespace=team-git&comment=hotfix", "pool: 99\n");
        publish("a.yml/gray?namespace=team-git&label=blue", "pool: 5\n");
        assertThat(config(0, apply + " --yes"))
                .contains("version 2 by root", "(hotfix)", "-pool: 99", "canary release stays");
        assertThat(config(0, "clients a.yml -n team-git")).contains("orders-1", "outdated");
        assertThat(config(6, apply + " --dry-run")).contains("drift: a canary release for", "blue");
        config(0, apply + " --yes");
    }

    @Test
    void all_problems_are_reported_and_nothing_is_written() throws IOException {
        write("outside.txt", "private");
        write("in/good.yml", "a: 1");
        write("in/DEFAULT_GROUP/good.yml", "a: 2");
        write("in/a.yml", "a: [");
        write("in/b.json", "");
        write("in/c.properties", "<<<<<<< HEAD\na=1\n=======\na=2\n>>>>>>> main\n");
        write("in/d.png", "PNG\0\0\0\1\2\3");
        write("in/e/deep/a.yml", "a: 1");
        Files.createSymbolicLink(directory.resolve("in/f.yml"), Path.of("missing"));
        Files.createSymbolicLink(directory.resolve("in/g.txt"), Path.of("../outside.txt"));

        assertThat(config(3, "apply DIR/in -n team-bad --yes"))
                .contains(
                        "a.yml: invalid yaml",
                        "b.json: invalid json",
                        "c.properties: unresolved",
                        "d.png: ",
                        "e/deep: ",
                        "f.yml: broken",
                        "g.txt: a symbolic link",
                        "good.yml: the same");
        assertThat(config(0, "list -n team-bad")).isEmpty();
    }

    @Test
    void documents_are_deleted_only_on_request_and_not_for_an_empty_directory() throws IOException {
        List.of("old.yml?", "rules.yml?", "a.yml?group=SUBMODULE&")
                .forEach(name -> publish(name + "namespace=team-prune", "a: 1"));
        Files.createDirectory(directory.resolve("SUBMODULE"));
        String prune = "apply DIR -n team-prune --yes --prune --exclude rules.*";
        assertThat(config(3, prune)).contains("no configuration files");

        write("new.yml", "a: 1");
        assertThat(config(0, "apply DIR -n team-prune --yes")).contains("0 deleted", "3 kept");
        assertThat(config(6, prune + " --group OTHER --dry-run")).contains("OTHER/new.yml", "0 deleted");
        publish("old.yml/gray?namespace=team-prune&percent=5", "a: 2");
        assertThat(config(3, prune)).contains("canary release");
        config(0, "canary withdraw old.yml -n team-prune --yes");
        assertThat(run("reader", 1, "config " + prune)).contains("permission denied");
        assertThat(config(0, prune)).contains("1 deleted", "2 kept");
        assertThat(config(0, "deleted -n team-prune")).hasLineCount(1).contains("old.yml", "alice");
    }

    @Test
    void publication_during_the_prompt_fails_the_whole_apply() throws IOException {
        publish("a.yml?namespace=team-race", "a: 1");
        write("b.yml", "b: 1");
        InputStream hotfix = new InputStream() {
            @Override
            public int read() {
                publish("a.yml?namespace=team-race", "a: hotfix");
                return -1;
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                return read();
            }
        };
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);
        Terminal terminal = new Terminal(
                new SequenceInputStream(hotfix, new ByteArrayInputStream("y\n".getBytes(UTF_8))),
                out,
                out,
                true,
                true,
                false);

        assertThat(Kvctl.run(
                        terminal,
                        environment("alice"),
                        "config",
                        "apply",
                        directory.toString(),
                        "-n",
                        "team-race",
                        "--prune"))
                .isOne();
        assertThat(output.toString(UTF_8)).contains("nothing was changed", "version 2");
        assertThat(config(0, "list -n team-race")).contains("a.yml").doesNotContain("b.yml");
    }

    @Test
    void unzipped_export_keeps_names_types_and_details() throws IOException {
        publish("a%2Fb?namespace=team-from&type=json&tags=x,y&description=Rules", "{}");
        publish(".env?namespace=team-from&group=PAY", "A=1");
        config(0, "export DIR/all.zip -n team-from");
        try (ZipFile zip = new ZipFile(directory.resolve("all.zip").toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                write(
                        "all/" + entry.getName(),
                        new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        config(0, "apply DIR/all -n team-to --yes");
        config(0, "apply DIR/all -n team-to --dry-run --prune");
        assertThat(config(0, "compare -n team-from --to-namespace team-to")).contains("0 not the same, 2 the same");
    }

    @Test
    void changes_beyond_one_release_are_applied_only_with_a_batch_size() throws IOException {
        for (int i = 0; i <= 1000; i++) {
            write(i + ".txt", "");
        }
        assertThat(config(1, "apply DIR -n team-many --yes")).contains("nothing was changed", "--batch-size");
        assertThat(config(0, "apply DIR -n team-many --yes --batch-size 1000"))
                .contains("Changed 1000 documents", "Changed 1 document ");
    }

    @Test
    void protected_namespace_gets_one_request_that_needs_an_approval_or_an_override() throws IOException {
        publish("old.yml?namespace=team-prod", "a: 1");
        run("root", 0, "namespace protect team-prod");
        write("a.yml", "pool: 1\npassword: hunter2\n");
        String apply = "apply DIR -n team-prod --prune --yes";
        assertThat(config(1, "put DIR/a.yml -n team-prod")).contains("kvctl config request create");

        long id = Json.MAPPER
                .readTree(config(0, apply + " -w json"))
                .at("/changeRequests/0")
                .asLong();
        assertThat(config(0, apply + " --comment later-commit")).contains("request approve " + id);
        assertThat(config(0, "request list -n team-prod")).hasLineCount(1);
        assertThat(config(0, "request show -w json " + id)).contains("+pool: 1").doesNotContain("hunter2");
        assertThat(config(0, "request show " + id)).contains("--show-secrets").doesNotContain("hunter2");
        assertThat(config(0, "request show --show-secrets " + id)).contains("+password: hunter2", "-a: 1");
        assertThat(config(1, "request approve --yes " + id)).contains("ask a second person");
        run("bob", 0, "config request approve --yes " + id);
        write("a.yml", "pool: 2\n");
        assertThat(config(0, "request update " + id + " DIR/a.yml")).contains("+pool: 2", "old.yml", "is open");
        assertThat(config(1, "request publish --yes " + id)).contains("ask a second person");
        run("bob", 128, "config request approve --yes " + id);
        run("bob", 1, "config request approve --yes --revision 1 " + id);
        run("bob", 0, "config request approve --yes --revision 2 " + id);
        config(0, "request publish --yes " + id);
        config(0, apply + " --dry-run");

        write("a.yml", "pool: 3\n");
        for (String change : List.of("DIR/a.yml --label blue", "--promote a.yml")) {
            id = Json.MAPPER
                    .readTree(config(0, "request create -n team-prod -w json " + change))
                    .path("id")
                    .asLong();
            config(1, "request publish --yes --override incident " + id);
            run("root", 0, "config request publish --yes --override incident " + id);
        }
        assertThat(config(0, "request show " + id)).contains("Published by override: root", "incident");
        config(0, apply + " --dry-run");
        run("root", 0, "namespace unprotect team-prod");
        config(0, "del a.yml -n team-prod --yes");
    }

    private long requestOf(String command) throws IOException {
        JsonNode result = Json.MAPPER.readTree(
                config(0, command + " -w json").lines().findFirst().orElseThrow());
        return (result.has("id") ? result.get("id") : result.requiredAt("/changeRequests/0")).asLong();
    }

    private void approveAndPublish(long id) {
        run("bob", 0, "config request approve --yes " + id);
        config(0, "request publish --yes " + id);
    }

    @Test
    void apply_closes_only_the_outdated_requests_of_its_own_directory() throws Exception {
        CommandRun.runProgram(Map.of(), "", List.of("git", "init", directory.toString()));
        publish("a.yml?namespace=team-revert", "limit: 100");
        assertThat(run("root", 0, "namespace protect team-revert")).contains("Warning: ", "alice, bob.");
        String apply = "apply DIR/one -n team-revert --yes";
        write("two/b.yml", "b: 1");
        long otherDirectory = requestOf("apply DIR/two -n team-revert --yes");
        long manual = requestOf("request create DIR/two/b.yml --name a.yml -n team-revert");
        write("one/a.yml", "limit: 0");
        long bad = requestOf(apply);
        run("bob", 0, "config request approve --yes " + bad);
        run("bob", 0, "config request rebase " + bad);
        assertThat(config(0, apply)).contains("is approved");

        write("one/a.yml", "limit: 100");
        assertThat(config(0, apply + " --dry-run"))
                .contains("no longer matches")
                .doesNotContain("Closed");
        write("one/new.yml", "a: 1");
        long added = requestOf(apply);
        assertThat(config(1, "request publish --yes " + bad)).contains("already closed");
        Files.delete(directory.resolve("one/new.yml"));
        assertThat(config(0, apply)).contains("Closed change request " + added, "request " + manual + " by alice");
        approveAndPublish(otherDirectory);
        approveAndPublish(manual);
    }

    @Test
    void conflicts_are_resolved_one_document_at_a_time() throws IOException {
        for (String name : List.of("a", "b", "c", "d", "e")) {
            publish(name + "?namespace=team-merge", "pool: 10\nx: 1\ny: 1");
            write(name, "pool: 20\nx: 1\ny: 1");
        }
        long id = requestOf("request create DIR/a DIR/b DIR/c --delete d -n team-merge");
        String update = "request update " + id;
        config(0, update + " DIR/e --label blue");
        publish("a?namespace=team-merge", "pool: 15\nx: 1\ny: 1");
        publish("b?namespace=team-merge", "pool: 10\nx: 1\ny: 2");
        config(0, "delete c -n team-merge --yes");
        config(0, "delete d -n team-merge --yes");
        publish("e/gray?namespace=team-merge&percent=5", "other");

        assertThat(config(1, update + " DIR/a")).contains("--base");
        for (String step : List.of(" DIR/a --base 2", " DIR/c --base 0", " --drop d", " DIR/e --base 1")) {
            assertThat(config(1, "request rebase " + id)).contains("--base", "--drop");
            config(0, update + step);
        }
        config(1, "request publish --yes " + id);
        config(0, "request rebase " + id);
        config(0, "request publish --yes " + id);
        assertThat(config(0, "get b -n team-merge")).isEqualTo("pool: 20\nx: 1\ny: 2");
    }

    @Test
    void edit_clone_and_import_open_a_request_in_a_protected_namespace() throws IOException {
        publish("a.yml?namespace=team-source&tags=x", "password: hunter2\n");
        run("root", 0, "namespace protect team-target");
        String clone = "clone -n team-source --to-namespace team-target --yes";
        config(0, clone + " --dry-run");
        assertThat(config(0, "request list -n team-target")).isEmpty();
        assertThat(config(0, clone)).contains("must approve").doesNotContain("Cloned");
        assertThat(config(0, clone + " -w json")).doesNotContain("hunter2");
        approveAndPublish(requestOf(clone));
        approveAndPublish(requestOf("edit a.yml -n team-target --yes"));
        assertThat(config(0, "get a.yml -n team-target")).isEqualTo("password: hunter2\nedited: 1\n");
        config(0, "export DIR/all.zip -n team-source");
        approveAndPublish(requestOf("import DIR/all.zip -n team-target --policy overwrite --yes"));
        assertThat(config(0, "compare -n team-source --to-namespace team-target"))
                .contains("0 not the same");

        write("a.yml", "canary: 1\n");
        approveAndPublish(requestOf("request create DIR/a.yml --label blue -n team-target"));
        approveAndPublish(requestOf("canary edit a.yml -n team-target --yes"));
        assertThat(config(0, "get a.yml --canary -n team-target")).isEqualTo("canary: 1\nedited: 1\n");
    }

    @Test
    void apply_closes_the_requests_of_a_replaced_pipeline_token() throws IOException {
        publish("a.yml?namespace=rotated", "limit: 100");
        run("root", 0, "namespace protect rotated");
        auth.addRole("deploy", "write namespace rotated");
        for (String name : List.of("ci", "ci2")) {
            tokens.put(
                    name,
                    auth.sendAsRoot(
                                    "POST",
                                    "/auth/v1/tokens",
                                    "{\"name\":\"" + name + "\",\"role\":\"deploy\",\"pipeline\":true}")
                            .json()
                            .path("token")
                            .asText());
        }
        write("one/a.yml", "limit: 0");
        run("ci", 0, "config apply DIR/one -n rotated --yes");
        write("other/b.yml", "b: 1");
        assertThat(run("ci2", 0, "config apply DIR/other -n rotated --yes")).doesNotContain("Closed");

        write("one/a.yml", "limit: 100");
        run("ci2", 0, "config apply DIR/one -n rotated --yes");
        assertThat(run("root", 0, "config request list -n rotated")).doesNotContain("token:ci");
    }
}
