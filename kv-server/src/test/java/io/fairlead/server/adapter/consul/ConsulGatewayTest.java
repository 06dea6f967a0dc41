package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.settings.GatewayOptions;
import io.fairlead.server.transport.TcpGateway;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real {@code consul lock} through the gateway. */
@Tag("extended")
class ConsulGatewayTest {
    @Test
    void lock_holder_and_waiter_survive_a_rolling_restart(@TempDir Path directory) throws Exception {
        assumeTrue(RealConsul.isInstalled(), "consul is not installed");
        String address = "127.0.0.1:" + FreePort.next();
        Path log = directory.resolve("lock.log");
        List<Process> locks = new ArrayList<>();
        try (EmbeddedKv kv = TestFlags.cluster(3, "--heartbeat-interval=100").start()) {
            String endpoints = kv.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
            TcpGateway gateway = TcpGateway.open(
                    GatewayOptions.parse(List.of("start", "--listen-addr", address, "--endpoints", endpoints)));
            try (gateway) {
                HttpTester http = AdapterSupport.httpClientFor(kv.members().get(0));
                for (String name : List.of("holder", "waiter")) {
                    // The child runs until its input is closed. Without retries, any error ends the command.
                    locks.add(new ProcessBuilder(
                                    "consul",
                                    "lock",
                                    "-http-addr=" + address,
                                    "-name=" + name,
                                    "-monitor-retry=0",
                                    "-pass-stdin",
                                    "job",
                                    "echo " + name + "; cat")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start());
                    eventually(() -> assertThat(log).hasContent("holder"));
                    eventually(() -> assertThat(
                                    http.send("GET", "/v1/session/list").body())
                            .contains(name));
                }

                for (int i = 0; i < Integer.getInteger("gateway.restarts", 3); i++) {
                    EmbeddedMember member = kv.members().get(i % 3);
                    member.stop();
                    member.start();
                    AdapterSupport.awaitReady(member.endpoint().getPort());
                }

                assertThat(log).hasContent("holder");
                assertThat(locks).allMatch(Process::isAlive);
                locks.get(0).getOutputStream().close();
                eventually(() -> assertThat(log).content().contains("waiter"));
            }
        } finally {
            locks.forEach(Process::destroyForcibly);
        }
    }
}
