package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the output of etcdctl (Debian package {@code etcd-client}) against Fairlead with a transcript recorded
 * against etcd 3.4.23. To record it again, start three etcd members named n0, n1 and n2, and run this test with
 * {@code -Detcdctl.record=http://127.0.0.1:2379}. The new transcript is written to {@code target/transcript.txt}.
 */
@Tag("extended")
class EtcdctlTest {
    private static final String RECORDED = "/etcdctl/transcript.txt";

    @TempDir
    Path directory;

    @Test
    void etcdctl_output_matches_the_transcript_recorded_against_etcd() throws Exception {
        assumeTrue(isEtcdctlInstalled(), "etcdctl is not installed: apt-get install etcd-client");
        Transcript recorded = loadTranscript();
        String endpoint = System.getProperty("etcdctl.record");
        if (endpoint != null) {
            Files.writeString(
                    Path.of("target/transcript.txt"),
                    recorded.replay(endpoint, directory).toString());
            return;
        }
        try (ProcessCluster cluster = new ProcessCluster(directory, 3)) {
            cluster.startAll();

            Transcript actual = recorded.replay(cluster.clientUrl(0).replace("http://", ""), directory);

            // Step by step, so that a failure shows the first difference instead of two whole transcripts.
            for (int i = 0; i < recorded.steps().size(); i++) {
                assertThat(actual.steps().get(i)).isEqualTo(recorded.steps().get(i));
            }
        }
    }

    private static Transcript loadTranscript() throws IOException {
        try (InputStream in = Objects.requireNonNull(EtcdctlTest.class.getResourceAsStream(RECORDED))) {
            return Transcript.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
    }

    private static boolean isEtcdctlInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder("etcdctl", "version")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
