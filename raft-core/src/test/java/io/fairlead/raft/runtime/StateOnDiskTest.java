package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the life of snapshots on real files, in virtual time. A transfer takes about nine seconds. */
class StateOnDiskTest {
    private final SteppedCluster cluster = new SteppedCluster(
            1,
            settings -> settings.segmentBytes(4096)
                    .retainedEntries(0)
                    .retainedBytes(0)
                    .snapshotEveryBytes(200_000)
                    .snapshotBytesPerSecond(64 << 10));
    private final List<Replica> replicas = new ArrayList<>();
    private Replica leader;
    private Replica learner;

    @TempDir
    Path directory;

    @BeforeEach
    void startLeader() throws IOException {
        leader = new Replica(1);
        learner = new Replica(2);
        leader.start();
    }

    @AfterEach
    void stopAll() {
        replicas.forEach(Replica::stop);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idle_members_keep_no_copy_after_a_transfer_and_restore_nothing_at_a_restart(boolean files) throws IOException {
        leader.machine.files = files;
        beginTransfer();
        awaitLearner();

        for (Replica replica : replicas) {
            assertThat(replica.snapshotContents()).isEmpty();
            replica.restart();
            replica.restart();
            assertThat(replica.group().status().repairState()).isEqualTo(RepairState.INTACT);
        }
        write(1, 1);
        awaitLearner();
        assertThat(leader.machine.restores).isZero();
        assertThat(learner.machine.restores).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void checkpoints_work_with_a_custom_store_that_overrides_no_default_method(boolean persistent) throws IOException {
        leader.stop();
        directory = Files.createDirectory(directory.resolve("custom"));
        leader = new Replica(1);
        learner = new Replica(2);
        for (Replica replica : List.of(leader, learner)) {
            replica.stores = new MemoryStores();
            replica.machine.persistent = persistent;
        }
        leader.start();
        beginTransfer();
        awaitLearner();

        learner.restart();
        write(1, 1);
        awaitLearner();
        assertThat(learner.machine.count).isEqualTo(6);
        assertThat(learner.machine.restores).isEqualTo(persistent ? 1 : 2);
        assertThat(learner.snapshotContents()).isEmpty();
    }

    @Test
    void member_that_leaves_deletes_its_partial_download() throws IOException {
        beginTransfer();
        assertThat(learner.snapshotContents()).isNotEmpty();

        cluster.awaitResult(learner.group().leave());
        cluster.advanceTimeUntil("the stop", learner.group()::isStopped);

        assertThat(learner.snapshotContents()).isEmpty();
    }

    @Test
    void sender_serves_hard_links_in_place() throws IOException {
        beginTransfer();

        assertThat(leader.snapshotContents())
                .filteredOn(file -> file.toFile().length() > 1000)
                .singleElement()
                .satisfies(file ->
                        assertThat(Files.isSameFile(file, leader.machine.table)).isTrue());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_snapshot_is_enough_under_writes_although_the_receiver_restarts(boolean persistent) {
        replicas.forEach(replica -> replica.machine.persistent = persistent);
        beginTransfer();
        learner.stop();
        write(8, 100_000);
        cluster.advanceTime(Duration.ofSeconds(20));
        learner.start();
        int seconds = 0;
        while (learner.machine.restores == 0 && seconds++ < 30) {
            write(1, 100_000);
            cluster.advanceTime(Duration.ofSeconds(1));
        }
        awaitLearner();

        assertThat(seconds).as("the download was resumed").isLessThan(8);
        assertThat(learner.machine.restores).isOne();
    }

    @Test
    void dead_receiver_does_not_keep_the_snapshot_and_gets_a_new_one_later() throws IOException {
        beginTransfer();
        learner.stop();
        cluster.advanceTime(Duration.ofSeconds(70));
        assertThat(leader.snapshotContents()).isEmpty();

        learner.start();
        awaitLearner();
        assertThat(learner.snapshotContents()).isEmpty();
    }

    @Test
    void restore_that_fails_after_moving_files_stops_the_group_and_is_repeated_at_startup() throws IOException {
        learner.failIn("restoreCheckpoint");
        beginTransfer();
        cluster.advanceTimeUntil("the failure", learner.group()::isStopped);

        learner.machine.hook = method -> {};
        learner.restart();
        assertThat(learner.machine.restores).isOne();
        awaitLearner();
        assertThat(learner.snapshotContents()).isEmpty();
    }

    @Test
    void member_that_loses_its_database_after_a_transfer_is_repaired() {
        beginTransfer();
        awaitLearner();
        learner.stop();
        learner.machine.loseState();
        learner.start();

        awaitLearner();
    }

    @Test
    void requested_snapshot_can_replace_a_lost_database() {
        write(5, 4000);
        takeSnapshot();
        leader.stop();
        leader.machine.loseState();
        leader.start();

        assertThat(leader.machine.count).isEqualTo(5);
    }

    @Test
    void snapshot_with_a_random_id_that_ends_in_an_election_is_deleted_without_a_restore() throws IOException {
        write(1, 1);
        leader.restart();
        takeSnapshot();
        leader.stop();
        try (SnapshotStore store = SnapshotDirectory.open(new NioDisk(leader.home), "raft/1/snapshot")) {
            SnapshotMeta taken = store.latest().orElseThrow();
            assertThat(taken.lastIncluded().index()).isGreaterThan(leader.machine.index);
            try (SnapshotStore.Draft draft = store.create(new SnapshotMeta(
                    4711, taken.lastIncluded(), taken.configuration(), taken.configurationIndex(), 0, 0))) {
                store.deleteObsolete(draft.publish());
            }
        }

        leader.start();
        leader.restart();

        assertThat(leader.machine.restores).isZero();
        assertThat(leader.snapshotContents()).isEmpty();
    }

    @Test
    void log_bytes_trigger_snapshots_across_restarts_but_not_more_often_than_the_state_is_large() {
        leader.machine.persistent = false;
        write(1, 110_000);
        leader.restart();
        assertThat(leader.machine.snapshots).isZero();
        write(1, 110_000);
        assertThat(leader.machine.snapshots).isOne();

        write(3, 110_000);
        leader.restart();
        write(2, 110_000);
        assertThat(leader.machine.snapshots).isOne();
        write(1, 110_000);
        assertThat(leader.machine.snapshots).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"writeCheckpoint", "finishCheckpoint", "writeTo", "close"})
    void error_in_a_snapshot_stops_the_group_and_ends_the_request(String method) {
        leader.machine.files = method.endsWith("Checkpoint");
        leader.failIn(method);

        cluster.awaitFailure(leader.group().takeSnapshot());

        cluster.advanceTimeUntil("the stop", leader.group()::isStopped);
        assertThat(leader.group().status().toString()).contains("injected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"writeCheckpoint", "finishCheckpoint"})
    void checked_exception_fails_only_that_checkpoint(String failing) throws IOException {
        leader.machine.hook = method -> {
            if (method.equals(failing)) {
                throw new IOException("injected");
            }
        };
        assertThat(cluster.awaitFailure(leader.group().takeSnapshot())).hasMessageContaining("injected");
        assertThat(leader.group().status().failedSnapshots()).isOne();
        assertThat(leader.snapshotContents()).isEmpty();

        leader.machine.hook = method -> {};
        takeSnapshot();
    }

    /** Leaves the learner halfway through a download. A persistent leader's snapshot ends after its last command. */
    private void beginTransfer() {
        write(5, 4000);
        takeSnapshot();
        leader.restart();
        learner.start();
        cluster.awaitResult(leader.group()
                .changeMembership(new Membership(cluster.initial.voters(), List.of(Member.of(2, "member-2"))), -1));
        cluster.advanceTime(Duration.ofSeconds(5));
        assertThat(learner.machine.count).isZero();
    }

    private void takeSnapshot() {
        cluster.awaitResult(leader.group().takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(2));
    }

    private void awaitLearner() {
        cluster.advanceTimeUntil("the learner", () -> learner.machine.count == leader.machine.count);
        cluster.advanceTime(Duration.ofSeconds(2));
    }

    private void write(int commands, int bytes) {
        for (int i = 0; i < commands; i++) {
            cluster.awaitResult(leader.group().propose(ByteBuffer.allocate(bytes)));
            cluster.advanceTime(cluster.config.heartbeatInterval());
        }
    }

    private final class Replica {
        final long id;
        final Path home;
        final FileCounter machine;

        @Nullable MemoryStores stores;

        private final Random random;
        private @Nullable RaftNode node;
        private @Nullable RaftGroup<Long> group;

        Replica(long id) throws IOException {
            this.id = id;
            this.home = directory.resolve("member-" + id);
            this.machine = new FileCounter(directory.resolve("table-" + id));
            this.random = new Random(id);
            replicas.add(this);
        }

        void start() {
            if (!machine.persistent) {
                machine.loseState();
            }
            RaftNode.Builder builder = RaftNode.builder();
            if (stores != null) {
                builder.stores(stores);
            }
            node = builder.clusterId(7)
                    .memberId(id)
                    .config(cluster.config)
                    .dataDirectory(home)
                    .transport(cluster.newTransport(id))
                    .workers(name -> new SteppedWorker(cluster.time))
                    .loops(1)
                    .clock(cluster.time)
                    .randomness(random::nextLong)
                    .build();
            group = node.openGroup(1, id == 1 ? cluster.initial : new Membership(List.of(), List.of()), machine);
            node.start();
            cluster.advanceTime(Duration.ofSeconds(1));
        }

        void stop() {
            RaftNode running = node;
            node = null;
            if (running != null) {
                cluster.advanceTimeUntil("the shutdown", running.beginClose(Duration.ZERO)::isDone);
                running.close();
            }
        }

        void restart() {
            stop();
            start();
        }

        RaftGroup<Long> group() {
            return requireNonNull(group);
        }

        void failIn(String failing) {
            machine.hook = method -> {
                if (method.equals(failing)) {
                    throw new OutOfMemoryError("injected");
                }
            };
        }

        List<Path> snapshotContents() throws IOException {
            try (Stream<Path> files = Files.walk(home)) {
                return files.filter(Files::isRegularFile)
                        .filter(file -> home.relativize(file).toString().matches(".*(snapshot|staging).*(?<!\\.meta)"))
                        .toList();
            }
        }
    }
}
