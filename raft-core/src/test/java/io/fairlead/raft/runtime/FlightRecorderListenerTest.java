package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the events that a group writes to JDK Flight Recorder. */
class FlightRecorderListenerTest {
    private static final String PACKAGE = "io.fairlead.raft.";

    @TempDir
    Path directory;

    private List<RecordedEvent> recordedEvents(Recording recording, String name) throws Exception {
        Path file = directory.resolve(name + ".jfr");
        recording.dump(file);
        return RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals(PACKAGE + name))
                .toList();
    }

    @Test
    @Tag("extended")
    void elections_step_downs_and_snapshots_are_recorded() throws Exception {
        try (Recording recording = new Recording();
                TestCluster cluster =
                        new TestCluster(3, TestCluster.testConfigBuilder().build())) {
            recording.start();
            for (long id = 1; id <= 3; id++) {
                cluster.startMember(id);
            }
            long first = cluster.awaitLeader();
            // Apply a command on this member, so that it has state to snapshot.
            awaitResult(cluster.group(first).propose(incrementCommand(1)));
            long firstTerm = cluster.group(first).status().term();
            long index = awaitResult(cluster.group(first).takeSnapshot());
            long successor = cluster.anyFollowerId();
            awaitResult(cluster.group(first).transferLeadership(successor));
            cluster.await(() -> cluster.awaitLeader() == successor);
            awaitResult(cluster.group(successor).propose(incrementCommand(1)));

            assertThat(recordedEvents(recording, "Election")).anySatisfy(event -> {
                assertThat(event.getBoolean("won")).isTrue();
                assertThat(event.getLong("memberId")).isEqualTo(first);
                assertThat(event.getLong("term")).isEqualTo(firstTerm);
                assertThat(event.getLong("groupId")).isEqualTo(TestCluster.GROUP);
                assertThat(event.getDuration()).isPositive();
            });
            assertThat(recordedEvents(recording, "StepDown")).anySatisfy(event -> {
                assertThat(event.getLong("memberId")).isEqualTo(first);
                assertThat(event.getLong("term")).isEqualTo(firstTerm);
                assertThat(event.getString("because")).isNotEmpty();
            });
            assertThat(recordedEvents(recording, "Snapshot")).anySatisfy(event -> {
                assertThat(event.getLong("memberId")).isEqualTo(first);
                assertThat(event.getLong("index")).isEqualTo(index);
                assertThat(event.getLong("bytes")).isPositive();
            });
        }
    }

    @Test
    void slow_syncs_and_back_pressure_are_recorded() throws Exception {
        FlightRecorderListener events = new FlightRecorderListener(5, 2, 1_000_000);
        try (Recording recording = new Recording()) {
            recording.start();
            events.onLogSynced(3, 300, 1000, 999_999);
            events.onLogSynced(7, 700, 1000, 2_000_000);
            events.onProposalsRefused(12);
            assertThat(recordedEvents(recording, "SlowSync")).singleElement().satisfies(event -> {
                assertThat(event.getInt("entries")).isEqualTo(7);
                assertThat(event.getDuration("syncTime").toNanos()).isEqualTo(2_000_000);
            });
            assertThat(recordedEvents(recording, "BackPressure"))
                    .singleElement()
                    .satisfies(event -> assertThat(event.getLong("refused")).isEqualTo(12));
        }
    }
}
