package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Client;
import io.fairlead.kv.KvRestore;
import io.fairlead.server.embedded.EmbeddedKv;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that restoring a cluster needs only the member list, and no other server options. */
class RestoredClusterTest {
    private static final String WITH_TLS = "a=https://a.example:2380,b=https://b.example:2380,c=https://c.example:2380";

    private static Path backup;

    @TempDir
    Path directory;

    @BeforeAll
    static void saveBackup(@TempDir Path shared) throws Exception {
        backup = shared.resolve("backup.db");
        try (EmbeddedKv kv = EmbeddedKv.builder().members(1).start();
                Client client = Client.builder().endpoints(kv.endpoints()).build();
                OutputStream out = Files.newOutputStream(backup)) {
            client.getMaintenanceClient().snapshot(out).get(60, TimeUnit.SECONDS);
        }
    }

    private List<Path> restore(String initialCluster) throws IOException {
        return RestoredCluster.restore(backup, KvRestore.Terms.EXACT, initialCluster, "token", directory);
    }

    @Test
    void restores_members_whose_peer_urls_use_tls() throws IOException {
        assertThat(restore(WITH_TLS))
                .containsExactly(directory.resolve("a"), directory.resolve("b"), directory.resolve("c"))
                .allMatch(Files::isDirectory);
    }

    @Test
    void restores_one_member_whose_peer_url_uses_tls() throws IOException {
        Path data = directory.resolve("data");

        RestoredCluster.restoreMember(backup, KvRestore.Terms.EXACT, "b", WITH_TLS, "token", data, changes -> {});

        assertThat(data).isNotEmptyDirectory();
    }

    @Test
    void restores_the_default_member_without_a_list() throws IOException {
        assertThat(restore("")).containsExactly(directory.resolve("default"));
    }

    @Test
    void rejects_an_invalid_member_list() {
        assertThatThrownBy(() -> restore("a=https://a.example:2380,b=http://b.example:2380"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("use https:// for all peer URLs or for none");
        assertThatThrownBy(() -> restore("a=http://a.example:2380,b"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("'b' does not have the form name=peer-url");
    }
}
