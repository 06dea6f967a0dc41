package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the file that stores the cluster token and member names, so that a member knows them without contacting its
 * peers.
 */
class ClusterFileTest {
    @TempDir
    Path directory;

    @Test
    void token_and_member_names_round_trip() throws IOException {
        ClusterFile written = ClusterFile.read(directory);
        assertThat(written.hasToken("blue")).isEmpty();
        written.saveTokenIfAbsent("blue");
        written.saveName(-2, "Zoë's\nmachine");
        written.saveName(7, "n1");
        written.saveName(7, "n2");
        written.saveTokenIfAbsent("red");

        ClusterFile read = ClusterFile.read(directory);
        Map<Long, String> names = new HashMap<>();
        read.forEachName(names::put);
        assertThat(read.hasToken("blue")).contains(true);
        assertThat(read.hasToken("red")).contains(false);
        assertThat(names).isEqualTo(Map.of(-2L, "Zoë's machine", 7L, "n2"));
    }

    @Test
    void unrecognized_file_is_rejected_with_its_path() throws IOException {
        Path file = Files.writeString(directory.resolve("cluster"), "blue\nn1=http://10.0.0.1:2380\n");

        assertThatThrownBy(() -> ClusterFile.read(directory))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("delete it");
    }
}
