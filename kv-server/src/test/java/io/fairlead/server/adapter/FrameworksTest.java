package io.fairlead.server.adapter;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests unmodified framework clients during a leader failure. Each runs in its own process, because their libraries
 * conflict.
 */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
@Timeout(400)
@Tag("exhaustive")
class FrameworksTest {
    private static final Path CLIENTS = Path.of("target/clients").toAbsolutePath();

    @TempDir
    private Path home;

    private ClientProgram startClientProcess(String libraries, String program, String... arguments) throws IOException {
        assumeTrue(
                Files.exists(CLIENTS.resolve(libraries)), libraries + " is missing; .ci/run installs it in " + CLIENTS);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // Shortens JVM startup.
                "-XX:+UseSerialGC",
                "-Duser.home=" + Files.createTempDirectory(home, libraries),
                "-Dnacos.server.grpc.port.offset=0",
                "-cp",
                CLIENTS.resolve(libraries + "/classes") + File.pathSeparator
                        + CLIENTS.resolve(libraries + "/dependency") + "/*",
                "trial." + program));
        command.addAll(List.of(arguments));
        return new ClientProgram(Map.of(), command);
    }

    private static String serverAddresses(EmbeddedKv kv) {
        return kv.endpoints().stream().map(URI::getAuthority).collect(Collectors.joining(","));
    }

    private static void awaitLastOutputLine(ClientProgram program, String kind, String line) {
        eventually(() -> assertThat(program.outputLines())
                .filteredOn(printed -> printed.startsWith(kind))
                .last()
                .isEqualTo(kind + line));
    }

    /**
     * Each client registers with port 1, and prints its service's ports and a configuration value whenever they change.
     */
    @ParameterizedTest
    @CsvSource({"nacos1,OldNacos", "alibaba,Alibaba"})
    void nacos_client_receives_instance_and_config_changes_after_failover(String name, String program, EmbeddedKv kv)
            throws Exception {
        EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
        HttpTester http = AdapterSupport.httpClientFor(AdapterSupport.otherRunningMember(kv, leader));
        String document = "/config/v1/documents/" + name + ".properties";
        http.send("PUT", document, "greeting=hello");
        try (ClientProgram client = startClientProcess(name, program, serverAddresses(kv), name)) {
            awaitLastOutputLine(client, "ports ", "[1]");
            awaitLastOutputLine(client, "greeting=", "hello");
            int before = client.outputLines().size();

            leader.kill();
            eventually(() -> AdapterSupport.registerInstance(http, name, "other", "'host':'127.0.0.1','port':2"));
            http.send("PUT", document, "greeting=again");

            awaitLastOutputLine(client, "ports ", "[1, 2]");
            awaitLastOutputLine(client, "greeting=", "again");
            assertThat(client.outputLines().stream().skip(before)).doesNotContain("ports []", "ports [2]");
        }
    }

    /** The address in the manual's recipe for the namespace {@code prod}. */
    private static String dubboRecipe(String user, String server) throws IOException {
        String key = "dubbo.registry.address=";
        return Files.readAllLines(Path.of("../docs/compatibility/zookeeper.md")).stream()
                .filter(line -> line.startsWith(key))
                .findFirst()
                .orElseThrow()
                .substring(key.length())
                .replace("USER:PASSWORD", user + ":" + user)
                .replace("HOST:2181", server);
    }

    @Test
    void dubbo_applications_of_a_team_find_each_other_inside_its_namespace() throws Exception {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            EmbeddedMember member = kv.members().get(0);
            AuthFixture teams = AuthFixture.enableAuth(AdapterSupport.httpClientFor(member))
                    .addUser("provider", "write namespace prod")
                    .addUser("caller", "write namespace prod");
            String nacos = "nacos://" + member.endpoint().getAuthority()
                    + "?namespace=prod&username=provider&password=provider";
            try (ClientProgram first = startClientProcess("dubbo", "DubboCalls", "one", "instance", nacos, nacos);
                    ClientProgram second = startClientProcess(
                            "dubbo",
                            "DubboCalls",
                            "two",
                            "all",
                            dubboRecipe("provider", member.zooKeeper()),
                            dubboRecipe("caller", member.zooKeeper()))) {
                awaitLastOutputLine(first, "result ", "hello caller from one");
                awaitLastOutputLine(second, "result ", "hello caller from two");
                assertDubboUsesItsNamespace(teams, member, second);
            }
        }
    }

    private static void assertDubboUsesItsNamespace(AuthFixture teams, EmbeddedMember member, ClientProgram client) {
        HttpTester http = AdapterSupport.httpClientFor(member);
        String[] team = AuthFixture.bearerHeader(teams.createToken("team", "caller"));
        String dubbo = "/znodes/v1/fairlead/ns/prod/dubbo";
        String type = "trial.DubboCalls$Greeter";
        for (String service : List.of("two", "providers:" + type + "::")) {
            eventually(() -> assertThat(http.send(
                                    "GET",
                                    "/nacos/v1/ns/instance/list?namespaceId=prod&serviceName=" + service,
                                    "",
                                    team)
                            .json()
                            .path("hosts"))
                    .isNotEmpty());
        }
        assertThat(http.send("GET", dubbo + "/mapping/" + type + "?raw", "", team)
                        .body())
                .isEqualTo("two");
        assertThat(http.send("GET", dubbo + "/metadata?view=children", "", team).body())
                .contains("\"two\"");
        assertThat(teams.sendAsRoot("GET", "/znodes/v1/?view=children", "").body())
                .contains("[\"fairlead\",\"zookeeper\"]");

        String rule = dubbo + "/config/dubbo/" + type + "::.condition-router";
        String noProvider = "configVersion: v3.0\nenabled: true\nforce: true\nkey: any\nconditions: ['=> port = 1']\n";
        assertThat(http.send("POST", rule, noProvider, team).status()).isEqualTo(201);
        awaitLastOutputLine(client, "result ", "no provider");
        assertThat(http.send("DELETE", rule, "", team).status()).isEqualTo(204);
        awaitLastOutputLine(client, "result ", "hello caller from two");

        String application = "/registry/v1/services/two";
        String id = http.send("GET", application + "?namespace=prod", "", team)
                .json()
                .at("/instances/0/id")
                .asText();
        teams.sendAsRoot("POST", application + "/instances/" + id + "/drain?namespace=prod", "");
        awaitLastOutputLine(client, "result ", "no provider");
    }

    @Test
    void dubbo_providers_are_discoverable_across_nacos_and_zookeeper(EmbeddedKv kv) throws Exception {
        String nacos = "nacos://" + serverAddresses(kv).replaceFirst(",", "?backup=");
        String zooKeeper = "zookeeper://"
                + kv.members().stream()
                        .map(EmbeddedMember::zooKeeper)
                        .collect(Collectors.joining(","))
                        .replaceFirst(",", "?backup=");
        try (ClientProgram first = startClientProcess("dubbo", "Dubbo", nacos, "1");
                ClientProgram second = startClientProcess("dubbo", "Dubbo", zooKeeper, "2")) {
            awaitLastOutputLine(first, "ports ", "[1, 2]");
            awaitLastOutputLine(second, "ports ", "[1, 2]");

            AdapterSupport.awaitLeader(kv).kill();
            try (ClientProgram third = startClientProcess("dubbo", "Dubbo", nacos, "3")) {
                List.of(first, second, third).forEach(consumer -> awaitLastOutputLine(consumer, "ports ", "[1, 2, 3]"));
            }
            List.of(first, second).forEach(consumer -> awaitLastOutputLine(consumer, "ports ", "[1, 2]"));
        }
    }
}
