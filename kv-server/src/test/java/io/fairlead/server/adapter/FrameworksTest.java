package io.fairlead.server.adapter;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.HttpTester;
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
@KvCluster(members = 3, options = "--election-timeout=1000")
@Timeout(400)
@Tag("extended")
class FrameworksTest {
    private static final Path CLIENTS = Path.of("target/clients").toAbsolutePath();

    @TempDir
    private Path home;

    private ClientProgram run(String libraries, String program, String... arguments) throws IOException {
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

    private static String servers(EmbeddedKv kv) {
        return kv.endpoints().stream().map(URI::getAuthority).collect(Collectors.joining(","));
    }

    private static void awaitLast(ClientProgram program, String kind, String line) {
        eventually(() -> assertThat(program.lines())
                .filteredOn(one -> one.startsWith(kind))
                .last()
                .isEqualTo(kind + line));
    }

    /**
     * Each client registers with port 1, and prints its service's ports and a configuration value whenever they change.
     */
    @ParameterizedTest
    @CsvSource({"nacos1,OldNacos", "alibaba,Alibaba"})
    void a_client_of_nacos_hears_of_instances_and_settings(String name, String program, EmbeddedKv kv)
            throws Exception {
        EmbeddedMember leader = AdapterSupport.leader(kv);
        HttpTester http = AdapterSupport.http(AdapterSupport.other(kv, leader));
        String document = "/config/v1/documents/" + name + ".properties";
        http.send("PUT", document, "greeting=hello");
        try (ClientProgram client = run(name, program, servers(kv), name)) {
            awaitLast(client, "ports ", "[1]");
            awaitLast(client, "greeting=", "hello");
            int before = client.lines().size();

            leader.kill();
            eventually(() -> AdapterSupport.register(http, name, "other", "'host':'127.0.0.1','port':2"));
            http.send("PUT", document, "greeting=again");

            awaitLast(client, "ports ", "[1, 2]");
            awaitLast(client, "greeting=", "again");
            assertThat(client.lines().stream().skip(before)).doesNotContain("ports []", "ports [2]");
        }
    }

    @Test
    void dubbo_calls_an_application_that_it_finds_by_its_metadata(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = AdapterSupport.other(kv, AdapterSupport.leader(kv));
        try (ClientProgram first = run(
                        "dubbo", "DubboCalls", "nacos://" + member.endpoint().getAuthority(), "one");
                ClientProgram second = run("dubbo", "DubboCalls", "zookeeper://" + member.zooKeeper(), "two")) {
            awaitLast(first, "hello ", "caller from one");
            awaitLast(second, "hello ", "caller from two");
        }
    }

    @Test
    void dubbo_finds_providers_that_came_through_nacos_or_zookeeper_through_both(EmbeddedKv kv) throws Exception {
        String nacos = "nacos://" + servers(kv).replaceFirst(",", "?backup=");
        String zooKeeper = "zookeeper://"
                + kv.members().stream()
                        .map(EmbeddedMember::zooKeeper)
                        .collect(Collectors.joining(","))
                        .replaceFirst(",", "?backup=");
        try (ClientProgram first = run("dubbo", "Dubbo", nacos, "1");
                ClientProgram second = run("dubbo", "Dubbo", zooKeeper, "2")) {
            awaitLast(first, "ports ", "[1, 2]");
            awaitLast(second, "ports ", "[1, 2]");

            AdapterSupport.leader(kv).kill();
            try (ClientProgram third = run("dubbo", "Dubbo", nacos, "3")) {
                List.of(first, second, third).forEach(one -> awaitLast(one, "ports ", "[1, 2, 3]"));
            }
            List.of(first, second).forEach(one -> awaitLast(one, "ports ", "[1, 2]"));
        }
    }
}
