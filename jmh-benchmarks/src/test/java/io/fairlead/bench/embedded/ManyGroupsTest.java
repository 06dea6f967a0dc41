package io.fairlead.bench.embedded;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.fairlead.bench.embedded.fairlead.ManyGroups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyGroupsTest {
    @Test
    void close_returns_after_a_node_was_disconnected(@TempDir Path directory) throws IOException {
        ManyGroups cluster = new ManyGroups(1, true, directory);
        cluster.writeToEachGroup(0);
        cluster.disconnectNode(0);

        assertTimeoutPreemptively(Duration.ofSeconds(60), cluster::close);
    }
}
