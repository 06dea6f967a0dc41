package io.fairlead.server.members;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Client;
import io.fairlead.server.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members keep their identity and data when their addresses change. */
@Tag("exhaustive")
class MovedMembersTest {
    @TempDir
    Path directory;

    private static void put(ProcessCluster cluster, int member, String key) throws Exception {
        try (Client client = cluster.newClient(member)) {
            client.getKVClient().put(bytes(key), bytes(key)).get(30, TimeUnit.SECONDS);
        }
    }

    private static long countKeys(ProcessCluster cluster, int member, String key) throws Exception {
        try (Client client = cluster.newClient(member)) {
            return client.getKVClient()
                    .get(bytes(key))
                    .get(30, TimeUnit.SECONDS)
                    .getCount();
        }
    }

    @Test
    void single_member_keeps_its_data_across_address_changes() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
            cluster.startAll();
            for (String key : List.of("a", "b")) {
                put(cluster, 0, key);
                cluster.kill(0);
                cluster.changePeerPort(0);
                cluster.startAll();
                assertThat(countKeys(cluster, 0, key)).isEqualTo(1);
            }
        }
    }

    @Test
    void members_reconnect_after_one_or_all_addresses_change() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            put(cluster, 0, "a");
            cluster.kill(0);
            cluster.changePeerPort(0);
            cluster.start(0);
            cluster.kill(1); // The quorum now requires the member whose address changed.
            cluster.awaitServing(0);
            cluster.awaitServing(2);
            put(cluster, 2, "b");
            cluster.kill(0);
            cluster.kill(2);

            for (int member = 0; member < 3; member++) {
                cluster.changePeerPort(member);
            }
            cluster.startAll();

            assertThat(countKeys(cluster, 1, "a")).isEqualTo(1);
            assertThat(countKeys(cluster, 1, "b")).isEqualTo(1);
        }
    }

    /** A restarted pod or container keeps its host name but gets a new IP address. */
    @Test
    @EnabledOnOs(OS.LINUX) // Other operating systems have only one loopback address by default.
    void peers_reconnect_when_a_host_name_resolves_to_a_new_address() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.useHostNames();
            cluster.startAll();
            put(cluster, 0, "a");
            cluster.kill(0);
            cluster.changeAddress(0, "127.0.0.2");
            cluster.start(0);
            cluster.kill(1); // The quorum now requires the member whose address changed.
            cluster.awaitServing(0);
            cluster.awaitServing(2);

            put(cluster, 2, "b");

            assertThat(countKeys(cluster, 0, "b")).isEqualTo(1);
        }
    }
}
