package io.fairlead.server.adapter.springconfig;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Loads the same files into Spring Cloud Config Server (through Git) and into a member, and compares their responses.
 */
@Tag("exhaustive")
@Timeout(300)
class ConfigServerComparisonTest {
    private static final Path SERVER = Path.of("target/clients/configserver").toAbsolutePath();
    private static final String KEY = "a key for the comparison";
    private static final Pattern FILE = Pattern.compile("=== (release/\\d+|[^/]+)/(.+)");

    private final Map<String, Map<String, String>> branches = new LinkedHashMap<>();
    private final List<String> paths = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    private Path home;

    @Test
    void every_endpoint_responds_like_config_server() throws Exception {
        assumeTrue(Files.exists(SERVER), SERVER + " is missing: run .ci/fixtures");
        loadComparisonCases();
        Path repository = Files.createDirectory(home.resolve("repository"));
        runGit(repository, "init", "-q");
        Path keyFile = Files.writeString(home.resolve("key"), KEY);
        try (ClientProgram server = startSpringConfigServer(repository);
                TestMember member = new TestMember("--encrypt-key-file=" + keyFile)) {
            eventually(() -> assertThat(server.outputLines()).anyMatch(line -> line.startsWith("port ")));
            HttpTester real = new HttpTester(Integer.parseInt(
                    server.outputLines().get(server.outputLines().size() - 1).substring("port ".length())));
            HttpTester ours = new HttpTester(member.port());
            storeFilesInGitAndMember(
                    repository,
                    ours,
                    real.send("POST", "/encrypt", "s3cret", "Content-Type", "text/plain")
                            .body());

            assertThat(real.send("GET", "/holders/default").body()).contains("s3cret");
            paths.forEach(path -> assertSameResponse(real, ours, path, "*/*"));
            assertSameResponse(real, ours, "/order/prod/main/nginx.conf", "application/octet-stream");
            softly.assertAll();
        }
    }

    private void loadComparisonCases() throws IOException {
        try (InputStream input = getClass().getResourceAsStream("/springconfig/comparison.txt")) {
            String text = new String(Objects.requireNonNull(input).readAllBytes(), UTF_8);
            for (String section : text.split("(?m)^(?====|>>>|GET )", -1)) {
                String[] words = section.strip().split(" ", -1);
                Matcher file = FILE.matcher(section);
                if (file.lookingAt()) {
                    branches.computeIfAbsent(file.group(1), branch -> new LinkedHashMap<>())
                            .put(file.group(2), section.substring(file.end() + 1));
                } else if (words[0].equals("GET")) {
                    paths.add(words[1]);
                }
                for (int i = 2; words[0].equals(">>>") && i < words.length; i++) {
                    paths.add("/" + words[1] + "/" + words[i]);
                    for (String extension : List.of(".yml", ".json", ".properties")) {
                        paths.add("/" + words[1] + "-" + words[i] + extension);
                    }
                }
            }
        }
    }

    private ClientProgram startSpringConfigServer(Path repository) throws IOException {
        return new ClientProgram(
                Map.of("XDG_CONFIG_HOME", home.toString()),
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-XX:+UseSerialGC",
                        "-Duser.home=" + home,
                        "-cp",
                        SERVER.resolve("classes") + File.pathSeparator + SERVER.resolve("dependency") + "/*",
                        "trial.ConfigServer",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--logging.level.root=off",
                        "--encrypt.key=" + KEY,
                        "--spring.cloud.config.server.git.uri=file://" + repository));
    }

    private void storeFilesInGitAndMember(Path repository, HttpTester member, String encrypted) throws Exception {
        for (Map.Entry<String, Map<String, String>> branch : branches.entrySet()) {
            runGit(repository, "checkout", "-q", "--orphan", branch.getKey());
            runGit(repository, "rm", "-qrf", "--ignore-unmatch", ".");
            String namespace = branch.getKey().equals("main") ? "public" : branch.getKey();
            for (Map.Entry<String, String> file : branch.getValue().entrySet()) {
                String text = file.getValue().replace("@ENCRYPTED@", encrypted);
                Path path = repository.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.writeString(path, text);
                String document = URLEncoder.encode(file.getKey(), UTF_8) + "?namespace=" + namespace;
                HttpResult published = member.send("PUT", "/config/v1/documents/" + document, text);
                assertThat(published.status()).as(document + published.body()).isEqualTo(200);
            }
            runGit(repository, "add", ".");
            runGit(repository, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "files");
        }
    }

    private static void runGit(Path repository, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("git", "-C", repository.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // GIT_DIR is set when the tests run inside a Git hook.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(command + output).isZero();
    }

    private void assertSameResponse(HttpTester real, HttpTester ours, String path, String accept) {
        HttpResult expected = real.send("GET", path, "", "Accept", accept);
        HttpResult actual = ours.send("GET", "/spring" + path, "", "Accept", accept);
        if (expected.status() == 200 || actual.headers().firstValue("warning").isEmpty()) {
            softly.assertThat(normalizeResponse(path, actual)).as(path).isEqualTo(normalizeResponse(path, expected));
        } else {
            // A document that Config Server refuses is served with a warning.
            softly.assertThat(actual.status()).as(path).isEqualTo(200);
        }
    }

    /**
     * Returns the response without the parts that are expected to differ: error texts, the version, source locations
     * and YAML line folding.
     */
    private static String normalizeResponse(String path, HttpResult response) {
        if (response.status() != 200) {
            return "status " + response.status();
        }
        String type = response.headers().firstValue("content-type").orElse("").replaceFirst(";.*", "") + " ";
        if (path.matches("(/[^/]+){1,2}\\.ya?ml(\\?.*)?")) {
            return type + new Yaml().dump(new Yaml().load(response.body()));
        }
        if (!response.body().contains("\"propertySources\"")) {
            return type + response.body();
        }
        ObjectNode environment = (ObjectNode) response.json();
        environment.remove(List.of("version", "state"));
        for (JsonNode source : environment.get("propertySources")) {
            String name = source.get("name").asText().replaceFirst("' via location '.*'", "");
            ((ObjectNode) source).put("name", name.substring(name.lastIndexOf('/') + 1));
        }
        return type + environment;
    }
}
