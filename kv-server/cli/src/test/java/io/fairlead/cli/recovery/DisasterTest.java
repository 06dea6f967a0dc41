package io.fairlead.cli.recovery;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.GetResponse;
import io.fairlead.raft.Survivor;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.StartException;
import io.fairlead.server.bootstrap.ForcedRecovery;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills two of three server processes, and recovers the cluster from the third with {@code force-new-cluster}. */
@Tag("extended")
class DisasterTest {
    private static final int KEYS = 50;

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int runForceNewCluster(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return ForceNewCluster.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }

    private static String readHexMemberId(ProcessCluster cluster, int member) throws IOException {
        return Long.toHexString(Survivor.read(cluster.dataDirectory(member)).memberId());
    }

    private static long put(ProcessCluster cluster, int member, String key) throws Exception {
        try (Client client = cluster.newClient(member)) {
            return client.getKVClient()
                    .put(bytes(key), bytes("value of " + key))
                    .get(30, TimeUnit.SECONDS)
                    .getHeader()
                    .getClusterId();
        }
    }

    private static GetResponse get(ProcessCluster cluster, int member, String key) throws Exception {
        try (Client client = cluster.newClient(member)) {
            return client.getKVClient().get(bytes(key)).get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void forced_recovery_rejects_member_without_data() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 2)) {
            cluster.start(0);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(cluster.logFile(0)).contains("waiting for members"));
            cluster.kill(0);
            long other = ClusterMember.of("n1", List.of(cluster.peerUrl(1)), "etcd-cluster")
                    .id();

            assertThat(runForceNewCluster(
                            cluster.dataDirectory(0).toString(), "--lost", Long.toHexString(other), "--yes"))
                    .isEqualTo(1);
            assertThat(err.toString()).contains("this member has no data");
        }
    }

    @Test
    void forced_recovery_keeps_survivor_data_and_excludes_old_members() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            long oldCluster = 0;
            for (int i = 0; i < KEYS; i++) {
                oldCluster = put(cluster, i % 3, "k" + i);
            }
            assertThat(get(cluster, 2, "k0").getCount()).isEqualTo(1);
            cluster.kill(0);
            cluster.kill(1);
            String survivor = cluster.dataDirectory(2).toString();
            assertThat(runForceNewCluster(survivor)).isEqualTo(2);
            assertThat(err.toString()).contains("another process uses this data directory");
            cluster.kill(2);

            String lost = readHexMemberId(cluster, 0) + "," + readHexMemberId(cluster, 1);
            assertThat(runForceNewCluster(survivor)).isEqualTo(1);
            assertThat(err.toString()).contains("are not accounted for", readHexMemberId(cluster, 0));
            Survivor before = Survivor.read(cluster.dataDirectory(2));
            assertThat(runForceNewCluster(survivor, "--lost", lost)).isZero();
            assertThat(out.toString())
                    .contains(
                            "Nothing was changed",
                            "are lost unless this log contains them, even if they were acknowledged");
            assertThat(Survivor.read(cluster.dataDirectory(2))).isEqualTo(before);

            assertThatExceptionOfType(StartException.class)
                    .isThrownBy(() -> ForcedRecovery.requireSoleVoter(cluster.dataDirectory(2)))
                    .withMessageContaining("bin/force-new-cluster " + survivor + " --lost ");

            assertThat(runForceNewCluster(survivor, "--lost", lost, "--yes")).isZero();
            ForcedRecovery.requireSoleVoter(cluster.dataDirectory(2));
            Survivor after = Survivor.read(cluster.dataDirectory(2));
            assertThat(out.toString()).contains("The new cluster ID is " + Long.toHexString(after.clusterId()) + ".");
            cluster.start(2, 2);
            cluster.awaitServing(2);
            for (int i = 0; i < KEYS; i++) {
                assertThat(get(cluster, 2, "k" + i).getKvs().get(0).getValue()).isEqualTo(bytes("value of k" + i));
            }
            assertThat(put(cluster, 2, "after")).isEqualTo(after.clusterId()).isNotEqualTo(oldCluster);

            cluster.start(0);
            cluster.start(1);
            cluster.awaitServing(0);
            assertThat(put(cluster, 0, "elsewhere")).isEqualTo(oldCluster);
            Awaitility.await("the old members log their exclusion")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(cluster.logFile(0)).contains("is no longer part of it"));
            assertThat(get(cluster, 2, "elsewhere").getCount()).isZero();
            assertThat(get(cluster, 0, "after").getCount()).isZero();

            cluster.kill(2);
            cluster.start(2);
            cluster.awaitServing(2);
            assertThat(put(cluster, 2, "last")).as("with the old options").isEqualTo(after.clusterId());
        }
    }

    @Test
    void forced_recovery_rejects_survivor_when_another_has_a_longer_log() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();
            put(cluster, 0, "all");
            cluster.kill(2);
            put(cluster, 0, "two");
            cluster.kill(1);
            cluster.kill(0);
            assertThat(runForceNewCluster(cluster.dataDirectory(0).toString(), "--report"))
                    .isZero();
            Path report = Files.writeString(directory.resolve("report"), out.toString());
            String lost = readHexMemberId(cluster, 1);
            String worse = cluster.dataDirectory(2).toString();
            assertThat(runForceNewCluster(worse, "--other", report.toString(), "--lost", lost, "--yes"))
                    .isEqualTo(1);
            assertThat(err.toString()).contains("are a majority in every group: start them");
            assertThat(err.toString()).contains("group 1 ends with entry").contains("recover from that member");
            assertThat(runForceNewCluster(
                            worse, "--other", directory.resolve("nothing").toString()))
                    .isEqualTo(2);
        }
    }
}
