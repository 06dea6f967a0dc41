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

    @Test
    void dubbo_calls_an_application_that_it_finds_by_its_metadata(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = AdapterSupport.otherRunningMember(kv, AdapterSupport.awaitLeader(kv));
        try (ClientProgram first = startClientProcess(
                        "dubbo", "DubboCalls", "nacos://" + member.endpoint().getAuthority(), "one");
                ClientProgram second =
                        startClientProcess("dubbo", "DubboCalls", "zookeeper://" + member.zooKeeper(), "two")) {
            awaitLastOutputLine(first, "hello ", "caller from one");
            awaitLastOutputLine(second, "hello ", "caller from two");
        }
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
