package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.FreePort;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd allows election timeouts of up to 50 s, for clusters that span continents. */
class LongElectionTimeoutTest {
    @Test
    void election_timeout_can_exceed_the_default_request_timeout(@TempDir Path directory) {
        int port = FreePort.next();
        try (Server server = Server.start(Settings.parse(
                "--data-dir=" + directory,
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=http://127.0.0.1:" + FreePort.next(),
                "--heartbeat-interval=600",
                "--election-timeout=6000"))) {
            assertThat(new HttpTester(port).send("PUT", "/v1/kv/a", "1").status())
                    .isEqualTo(200);
            assertThat(server.firstLeader()).isDone();
        }
    }
}
