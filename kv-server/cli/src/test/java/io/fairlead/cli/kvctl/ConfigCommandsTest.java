package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the kvctl commands for configuration documents and namespaces. */
@Tag("extended")
class ConfigCommandsTest {
    private static CommandRun runKvctl(TestMember member, String command) {
        return CommandRun.runKvctl(Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port()), "", command.split(" ", -1));
    }

    @Test
    void config_put_detects_charset_and_validates_syntax_unless_disabled(@TempDir Path directory) throws IOException {
        try (TestMember member = new TestMember()) {
            Path file = Files.writeString(directory.resolve("A.JSON"), "{} // 订单", Charset.forName("GBK"));

            assertThat(runKvctl(member, "config put " + file).err())
                    .contains("GB18030", "invalid json", "--no-validate");
            assertThat(runKvctl(member, "config put " + file + " --no-validate -n dev")
                            .out())
                    .contains("A.JSON in namespace dev is at version 1");
            assertThat(new HttpTester(member.port())
                            .send("GET", "/config/v1/documents/A.JSON?namespace=dev")
                            .body())
                    .isEqualTo("{} // 订单");
        }
    }

    @Test
    void document_is_edited_released_as_a_canary_and_rolled_back(@TempDir Path directory) throws IOException {
        try (TestMember member = new TestMember()) {
            Path file = Files.writeString(directory.resolve("a.yml"), "pool: 10\n");
            runKvctl(member, "config put " + file + " -n prod");
            Map<String, String> editor =
                    Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "EDITOR", "sed -i s/10/20/");

            assertThat(CommandRun.runKvctl(editor, "", "config", "edit", "a.yml", "-n", "prod", "--yes")
                            .out())
                    .contains("-pool: 10", "+pool: 20", "version 2");
            assertThat(runKvctl(member, "config diff a.yml -n prod").out()).contains("-pool: 10\n+pool: 20");
            assertThat(runKvctl(member, "config diff a.yml -n prod --file " + file)
                            .out())
                    .contains("-pool: 20\n+pool: 10");

            Files.writeString(file, "pool: 90\n");
            String start = "config canary start a.yml -n prod --yes --file " + file;
            assertThat(runKvctl(member, start).err()).contains("select the clients");
            assertThat(runKvctl(member, start + " --label blue").out()).contains("canary release for label blue");
            assertThat(runKvctl(member, "config get a.yml -n prod").out()).isEqualTo("pool: 20\n");
            assertThat(runKvctl(member, "config get a.yml -n prod --canary").out())
                    .isEqualTo("pool: 90\n");
            assertThat(runKvctl(member, "config canary promote a.yml -n prod").err())
                    .contains("--yes");
            runKvctl(member, "config canary promote a.yml -n prod --yes");
            assertThat(runKvctl(member, "config get a.yml -n prod").out()).isEqualTo("pool: 90\n");
            assertThat(runKvctl(member, "config canary withdraw a.yml -n prod --yes")
                            .err())
                    .contains("no canary release");

            runKvctl(member, "config delete a.yml -n prod --yes");
            runKvctl(member, "config rollback a.yml --to 1 -n prod --dry-run");
            assertThat(runKvctl(member, "config get a.yml -n prod").exitCode()).isOne();
            runKvctl(member, "config rollback a.yml -n prod --yes");
            assertThat(runKvctl(member, "config rollback a.yml -n prod --yes").err())
                    .contains("missing --to");
            assertThat(runKvctl(member, "config get a.yml -n prod").out()).isEqualTo("pool: 90\n");
            runKvctl(member, "config rollback a.yml --to 1 -n prod --yes");
            assertThat(runKvctl(member, "config get a.yml -n prod").out()).isEqualTo("pool: 10\n");
            assertThat(runKvctl(member, "config history a.yml -n prod").out())
                    .contains("rolled back to version 1", "deleted", "canary for label blue");
        }
    }

    @Test
    void changes_are_merged_or_conflict_and_no_diff_shows_a_password(@TempDir Path directory) throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            String path = "/config/v1/documents/a.yml";
            http.send("PUT", path, "pool: 1\npassword: hidden1\n");
            http.send("PUT", path + "/gray?label=a", "pool: 9\npassword: hidden1\n");
            http.send("PUT", path, "pool: 1\npassword: hidden2\n");
            Path file = Files.writeString(directory.resolve("a.yml"), "pool: 2\npassword: hidden1\n");
            for (String command : List.of(
                    "diff a.yml",
                    "put --base 1 " + file,
                    "canary show a.yml",
                    "rollback a.yml --to 1 --dry-run",
                    "compare a.yml --to-namespace b",
                    "secrets a.yml",
                    "canary promote a.yml --yes")) {
                assertThat(runKvctl(member, "config " + command).out())
                        .as(command)
                        .contains("password: ********")
                        .doesNotContain("hidden");
            }
            assertThat(http.send("GET", path).body()).isEqualTo("pool: 2\npassword: hidden2\n");
            assertThat(runKvctl(member, "config canary promote a.yml --yes").out())
                    .contains("+<<<<<<< yours\n+pool: 9");

            Map<String, String> editor =
                    Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "EDITOR", "sed -i '/^<</d;/^==/,/^>>/d'");
            assertThat(CommandRun.runKvctl(editor, "", "config", "canary", "edit", "a.yml", "--yes")
                            .err())
                    .isEmpty();
            runKvctl(member, "config canary promote a.yml --yes");
            assertThat(http.send("GET", path).body()).isEqualTo("pool: 9\npassword: hidden2\n");
        }
    }

    /** Runs a transfer through a proxy that publishes a hotfix between the preview and its confirmation. */
    private static CommandRun runWithHotfix(TestMember member, String command, String path, String hotfix)
            throws IOException {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            String uri = "http://127.0.0.1:" + member.port() + exchange.getRequestURI();
            if (uri.contains("&apply") && !uri.contains("targetBase")) {
                new HttpTester(member.port()).send("PUT", path, hotfix);
            }
            HttpRequest request = HttpRequest.newBuilder(URI.create(uri))
                    .method(
                            exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofByteArray(
                                    exchange.getRequestBody().readAllBytes()))
                    .build();
            HttpResponse<byte[]> response = client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(response.statusCode(), 0);
            exchange.getResponseBody().write(response.body());
            exchange.close();
        });
        proxy.start();
        try {
            return CommandRun.runKvctl(
                    Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + proxy.getAddress().getPort()),
                    "",
                    ("config " + command + " --policy overwrite --yes").split(" ", -1));
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void import_and_clone_merge_a_change_after_the_preview(@TempDir Path directory) throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            String path = "/config/v1/documents/a.yml?namespace=prod";
            http.send("PUT", "/config/v1/documents/a.yml?namespace=dev", "a: 2\nb: 1\n");
            Path file = directory.resolve("dev.zip");
            runKvctl(member, "config export " + file + " -n dev");
            for (String command : List.of("clone -n dev --to-namespace prod", "import " + file + " -n prod")) {
                http.send("PUT", path, "a: 1\nb: 1\n");
                CommandRun merged = runWithHotfix(member, command, path + "&tags=hotfix", "a: 1\nb: 99\n");
                assertThat(merged.out()).as(merged.err()).contains("merged with version", "+a: 2\n b: 99");
                assertThat(http.send("GET", path).body()).isEqualTo("a: 2\nb: 99\n");
                assertThat(runKvctl(member, "config list -n prod").out()).contains("hotfix");

                assertThat(runWithHotfix(member, command, path, "a: 2\nb: 7\n").err())
                        .contains("a.yml has a conflict");
                assertThat(http.send("GET", path).body()).isEqualTo("a: 2\nb: 7\n");
            }
        }
    }

    @Test
    void config_namespace_is_exported_imported_cloned_and_deleted(@TempDir Path directory) throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            http.send("PUT", "/config/v1/documents/a.yml?namespace=dev&tags=x", "a: dev");
            http.send("PUT", "/config/v1/documents/a.yml?namespace=prod", "a: prod");
            Path file = directory.resolve("dev.zip");
            String clone = "config clone -n dev --to-namespace prod";

            assertThat(runKvctl(member, "config export " + file + " -n dev").out())
                    .startsWith("Exported 1 document");
            assertThat(runKvctl(member, "config export " + file + " -n typo").err())
                    .contains("has no documents");
            assertThat(runKvctl(member, "config import " + file + " -n test").err())
                    .contains("add --yes");
            assertThat(runKvctl(member, "config import " + file + " -n test --yes")
                            .out())
                    .contains("new         DEFAULT_GROUP/a.yml", "Imported 1 document.");
            CommandRun refused = runKvctl(member, clone + " --yes");
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.out()).contains("conflict    DEFAULT_GROUP/a.yml (content, tags)");
            assertThat(runKvctl(member, "config compare a.yml -n dev --to-namespace prod")
                            .out())
                    .contains("-a: prod\n+a: dev");
            assertThat(runKvctl(member, clone + " --policy overwrite --yes -w json")
                            .out())
                    .startsWith("{\"applied\":true");
            assertThat(runKvctl(member, "config search DEV -n prod").out())
                    .isEqualTo("prod/DEFAULT_GROUP/a.yml:1: a: dev\n");
            http.send("PUT", "/config/v1/documents/a.yml/gray?namespace=prod&percent=5", "a: some");
            assertThat(runKvctl(member, "config list -n prod").out()).contains("a.yml", "canary 3");
            assertThat(runKvctl(member, "namespace describe prod --description Live")
                            .out())
                    .contains("Live");
            assertThat(runKvctl(member, "namespace delete test --yes").out())
                    .contains("Deleted namespace test with 1 document.");
            assertThat(runKvctl(member, "namespace list").out())
                    .contains("dev", "Live")
                    .doesNotContain("test");
        }
    }
}
