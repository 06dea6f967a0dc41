package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the clients that openapi-generator makes from the description that a member serves. */
@Tag("exhaustive")
class GeneratedClientsTest {
    private static final Path SCRIPT = Path.of("src/test/generated-clients/run").toAbsolutePath();
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final String TEXT = "grüße 你好\n";
    private static final String YAML = "pool:\n  size: 2\n";
    private static final String JSON = "{ \"enabled\": true }\n";

    @Test
    void clients_register_send_heartbeats_look_up_and_read_documents(@TempDir Path directory) throws Exception {
        DocumentationShell.assumeInstalled("go", "python3", "npm");
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            http.send("PUT", DOCUMENTS + "a.txt", TEXT);
            http.send("PUT", DOCUMENTS + "a.json", JSON);
            http.send("PUT", DOCUMENTS + "a.yaml", "pool: none");
            http.send("PUT", DOCUMENTS + "a.yaml/gray?label=canary", YAML);
            String token = AuthFixture.enableAuth(http)
                    .addUser("team", "write service *", "write document *")
                    .createToken("team", "team");

            runClients(directory, "http://127.0.0.1:" + member.port(), token);

            for (String language : List.of("go", "python", "typescript")) {
                assertThat(http.send("GET", DOCUMENTS + language, "", AuthFixture.bearerHeader(token))
                                .body())
                        .as(language)
                        .isEqualTo("127.0.0.1" + TEXT + YAML + JSON);
            }
        }
    }

    private static void runClients(Path directory, String url, String token) throws Exception {
        Path log = directory.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("FAIRLEAD_URL", url);
        builder.environment().put("FAIRLEAD_TOKEN", token);
        Process process = builder.start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(log)).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
