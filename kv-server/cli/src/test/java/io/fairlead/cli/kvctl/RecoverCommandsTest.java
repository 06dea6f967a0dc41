package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl recover}, with authentication and with limits that are lower than its batches. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoverCommandsTest {
    private final Map<String, String> tokens = new HashMap<>();
    private TestMember member;
    private AuthFixture auth;

    @TempDir
    Path directory;

    @BeforeAll
    void start() throws IOException {
        member = new TestMember("--max-txn-ops", "20", "--max-request-bytes", "100000");
        auth = AuthFixture.enableAuth(new HttpTester(member.port()))
                .addUser("alice", "write namespace team-*")
                .addUser("reader", "read namespace team-*");
        List.of("root", "alice", "reader").forEach(user -> tokens.put(user, auth.createToken(user, user)));
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    private Map<String, String> environment(String user) {
        return CommandRun.withLongTimeouts(
                Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "KVCTL_TOKEN", tokens.getOrDefault(user, "")));
    }

    private String[] words(String command) {
        return command.replace("FILE", directory.resolve("backup.db").toString())
                .split(" ", -1);
    }

    private String run(String user, int exitCode, String command) {
        CommandRun run = CommandRun.runKvctl(environment(user), "", words(command));
        assertThat(run.exitCode()).as("%s: %s", command, run).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    private String root(String command) {
        return run("root", 0, command);
    }

    private void put(String key, String value) {
        Base64.Encoder base64 = Base64.getEncoder();
        auth.sendAsRoot(
                "POST",
                "/v3/kv/put",
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(
                                base64.encodeToString(LosslessUtf8.encode(key).toByteArray()),
                                base64.encodeToString(LosslessUtf8.encode(value).toByteArray())));
    }

    private void publish(String path, String text) {
        auth.sendAsRoot("PUT", "/config/v1/documents/" + path, text);
    }

    @Test
    @Tag("extended")
    void newer_keys_are_replaced_or_deleted_only_as_requested() {
        String binary = LosslessUtf8.decode(ByteString.fromHex("ff001b"));
        List.of("/a/changed", "/a/same", "/a/" + binary, "/a0").forEach(key -> put(key, binary));
        String saved = root("get /a/ --prefix");
        root("snapshot save FILE");
        root("del /a/" + binary);
        List.of("/a/changed", "/a/newer", "/a/" + binary + "z", "/a0").forEach(key -> put(key, "new"));
        String recover = "recover keys FILE /a/ --prefix";

        assertThat(root(recover + " --dry-run"))
                .contains("create    /a/\\xff\\x00\\x1b", "- new", "1 to create, 1 to replace, 2 to keep, 1 unchanged");
        assertThat(run("root", 1, recover)).contains("add --yes");
        assertThat(run("alice", 1, recover + " --yes")).contains("permission denied");
        assertThat(root(recover + " --only-missing --yes")).contains("3 to keep", "Changed 1 key.");
        assertThat(root("recover keys FILE /a/changed --yes -w json")).contains("\"applied\":true", "\"replace\":1");
        assertThat(root("recover keys FILE /a/ /a0 --prune --yes")).contains("2 to delete, 3 unchanged");
        assertThat(root("get /a/ --prefix")).isEqualTo(saved);
        assertThat(root("get /a0")).contains("new");
    }

    @Test
    void leased_keys_and_those_of_the_server_are_left_out() {
        String living = root("lease grant 3600").split(" ", -1)[1];
        String ended = root("lease grant 3600").split(" ", -1)[1];
        root("put /l/released 1 --lease " + living);
        root("put /l/ended 1 --lease " + ended);
        publish("a?namespace=system", "1");
        root("snapshot save FILE");
        root("del /l/released");
        root("lease revoke " + ended);
        root("put /l/held 1 --lease " + living);
        publish("a?namespace=system", "2");

        assertThat(root("recover keys FILE / --from-key --prune --yes"))
                .contains("3 to skip", "Nothing was changed", "@sys/ are left out");
        assertThat(run("root", 128, "recover keys FILE @sys/config/ --prefix")).contains("recover document");
        assertThat(root("recover keys FILE /l/ --prefix --leased --yes"))
                .contains("its lease has ended", "Changed 1 key.");
        assertThat(root("lease timetolive --keys " + living)).contains("/l/released", "/l/held");
    }

    @Test
    @Tag("extended")
    void large_recovery_is_split_to_fit_the_limits() {
        for (int i = 0; i < 140; i++) {
            put("/many/" + i, "v".repeat(i < 4 ? 60_000 : 1));
        }
        for (int i = 0; i < 8; i++) {
            publish(i + "?namespace=many", "v".repeat(150_000));
        }
        root("snapshot save FILE");
        root("del /many/ --prefix");
        root("namespace delete many --yes");

        assertThat(root("recover keys FILE /many/ --prefix --yes")).contains("(60000 bytes)", "Changed 140 keys");
        assertThat(root("get /many/ --prefix")).hasLineCount(280);
        root("recover namespace FILE many --yes");
        assertThat(root("config list -n many")).hasLineCount(8);
    }

    @Test
    void deleted_namespace_is_recovered_from_the_history_in_the_backup() {
        publish("a%2Fb.yml?namespace=team-gone&group=PAY&tags=x,y&description=Pool", "password: hunter2\r\n");
        publish("broken.json?namespace=team-gone&validate=false", "{cipher}00");
        publish("broken.json/gray?namespace=team-gone&label=blue", "{}");
        root("namespace describe team-gone --display-name Gone");
        root("namespace delete team-gone --yes");
        root("snapshot save FILE");

        String hint = run("alice", 1, "recover namespace FILE team-gone --yes");
        String recover = "recover namespace FILE team-gone --yes "
                + hint.substring(hint.indexOf("--revision")).strip();
        assertThat(run("reader", 1, recover)).contains("permission denied");
        assertThat(run("alice", 0, recover))
                .contains("Changed 2 documents", "canary release is not recovered", "need the key")
                .doesNotContain("hunter2");
        assertThat(root("config get a/b.yml -n team-gone --group PAY -w json"))
                .contains(
                        "hunter2\\r\\n", "Pool", "[\"x\",\"y\"]", "\"version\":3", "alice", "recovered from backup.db");
        assertThat(root("namespace describe team-gone")).contains("Gone");
        assertThat(root(recover)).contains("2 unchanged", "Nothing was changed");
    }

    @Test
    @Tag("extended")
    void unusual_names_and_malformed_records_do_not_stop_a_recovery() {
        auth.sendAsRoot("POST", "/registry/v1/releases", """
                {"documents": [{"namespace": "odd", "name": "..", "type": "xml", "content": "<a/>"}]}""");
        publish("a?namespace=odd", "intact");
        put("@sys/config/odd/doc/G/b", "malformed");
        root("snapshot save FILE");
        root("del @sys/config/odd/ --prefix");
        put("@sys/config/odd/doc/DEFAULT_GROUP/a", "malformed");

        assertThat(root("recover namespace FILE odd --yes")).contains("2 to create, 1 to skip");
        assertThat(root("config get a -n odd")).isEqualTo("intact");
        assertThat(root("get @sys/config/odd/doc/DEFAULT_GROUP/..")).contains("\"declaredType\":\"xml\"");
    }

    @Test
    void protected_namespace_gets_a_change_request() throws IOException {
        publish("a?namespace=team-prod", "old");
        root("snapshot save FILE");
        List.of("a", "b", "c").forEach(name -> publish(name + "?namespace=team-prod&tags=later", "new"));
        publish("c/gray?namespace=team-prod&label=blue", "canary");
        root("namespace protect team-prod");
        String recover = "recover namespace FILE team-prod --prune --yes -w json";

        JsonNode result = Json.MAPPER.readTree(run("alice", 0, recover));

        assertThat(result.path("applied").asBoolean()).isFalse();
        assertThat(result.findValuesAsText("outcome")).containsExactly("replace", "delete", "keep");
        assertThat(Json.MAPPER.readTree(run("alice", 0, recover))).isEqualTo(result);
        assertThat(root("config get a -n team-prod")).isEqualTo("new");
        root("config request publish " + result.at("/changeRequests/0") + " --override test --yes");
        assertThat(root("recover namespace FILE team-prod")).contains(": 1 to keep, 1 unchanged");
    }

    @Test
    @Tag("extended")
    void write_during_the_prompt_is_kept() {
        put("/race", "old");
        publish("race", "old");
        root("snapshot save FILE");
        root("del /race");
        publish("race", "mistake");

        assertThat(run("alice", 1, "recover document FILE race --dry-run")).contains("permission denied");
        assertStops("recover keys FILE /race", () -> put("/race", "hotfix"));
        assertStops("recover document FILE race", () -> publish("race", "hotfix"));

        assertThat(root("recover keys FILE /race --yes")).contains("- hotfix");
        assertThat(root("recover document FILE race --yes")).contains("-hotfix");
        assertThat(root("config get race")).isEqualTo("old");
    }

    private void assertStops(String command, Runnable duringPrompt) {
        InputStream pause = new ByteArrayInputStream(new byte[0]) {
            @Override
            public void close() {
                duringPrompt.run();
            }
        };
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);
        InputStream in = new SequenceInputStream(pause, new ByteArrayInputStream("y\n".getBytes(UTF_8)));

        assertThat(Kvctl.run(new Terminal(in, out, out, true, true, false), environment("root"), words(command)))
                .isOne();
        assertThat(output.toString(UTF_8)).contains("stopped after 0 of 1 changes");
    }

    @Test
    @Tag("extended")
    void wrong_or_corrupt_backup_changes_nothing() throws IOException {
        root("snapshot save FILE");
        put("/later/a", "kept");
        publish("a?namespace=later", "kept");
        String recover = "recover keys FILE /later/ --prefix --prune --yes";
        Path file = directory.resolve("backup.db");
        byte[] bytes = Files.readAllBytes(file);

        assertThat(run("root", 1, recover)).contains("the backup has no keys");
        assertThat(run("root", 1, "recover namespace FILE later --prune --yes")).contains("has no documents");
        assertThat(run("root", 1, recover + " --revision 999999")).contains("it has revisions 1 to");
        bytes[bytes.length - 100] ^= 1;
        Files.write(file, bytes);
        assertThat(run("root", 1, recover)).contains("checksum does not match");
        Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        assertThat(run("root", 1, recover)).contains("truncated");
        assertThat(root("get /later/a")).contains("kept");
    }
}
