package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.SmallHeapProcess.CommandCounter;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists, shrinks and deletes the groups of nodes that run in virtual time. */
class StoredGroupsTest {
    private static final Membership ALONE = Membership.at("a");
    private static final Membership THREE = Membership.at("a", "b", "c");

    private final VirtualWorker time = new VirtualWorker();
    private final MemoryNetwork network = new MemoryNetwork();
    private final Random random = new Random(1);

    private RaftNode.Builder builder(long id, Disk disk) {
        return RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .disk(disk)
                .transport(network.newTransport(id))
                .config(RaftConfig.builder().retainedEntries(2).build())
                .workers(name -> time)
                .loops(1)
                .clock(time)
                .randomness(random::nextLong);
    }

    private RaftNode start(long id, Disk disk) {
        RaftNode node = builder(id, disk).build();
        node.start();
        return node;
    }

    private <T> T await(CompletionStage<T> stage) {
        time.advanceTime(0);
        for (int i = 0; i < 600 && !stage.toCompletableFuture().isDone(); i++) {
            time.advanceTime(100_000_000);
        }
        assertThat(stage).isDone();
        return stage.toCompletableFuture().join();
    }

    private long write(RaftGroup<Long> group) {
        return await(group.propose(ByteBuffer.allocate(50_000)));
    }

    private void close(RaftGroup<Long> group) {
        ((Group<Long>) group).beginClose(Duration.ZERO);
        await(group.stopped());
    }

    /** Opens a group, writes two commands and a snapshot, closes it, and returns its number of commands. */
    private long use(RaftNode node, long groupId) {
        RaftGroup<Long> group = node.openGroup(groupId, ALONE, new CommandCounter());
        write(group);
        await(group.takeSnapshot());
        long count = write(group);
        close(group);
        return count;
    }

    private static Disk failingIf(Disk disk, BooleanSupplier fails) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (fails.getAsBoolean()) {
                        throw new IOException("injected error");
                    }
                    return method.invoke(disk, arguments);
                });
    }

    @Test
    void deletion_removes_all_files_of_one_group(@TempDir Path directory) {
        try (RaftNode node = start(1, new NioDisk(directory))) {
            Stream.of(10L, 0L, -1L, 2L).forEach(id -> use(node, id));
            assertThat(node.storedGroups()).containsExactly(0L, 2L, 10L, -1L);

            assertThat(node.deleteGroup(0)).isTrue();
            assertThat(node.deleteGroup(-1)).isTrue();
            assertThat(node.deleteGroup(-1)).isFalse();

            assertThat(directory.resolve("raft").toFile().list()).containsExactlyInAnyOrder("2", "10");
            assertThat(use(node, 2)).isEqualTo(4);
            assertThat(use(node, 0)).isEqualTo(2);
        }
    }

    @Test
    void group_cannot_be_deleted_while_it_is_opened_or_open() {
        Runnable[] onDiskAccess = {() -> {}};
        RaftNode node = start(1, failingIf(new MemoryDisk(), () -> {
            onDiskAccess[0].run();
            return false;
        }));
        onDiskAccess[0] = () -> assertThatIllegalStateException().isThrownBy(() -> node.deleteGroup(1));
        assertThat(use(node, 1)).isEqualTo(2);

        onDiskAccess[0] = () -> assertThatIllegalStateException().isThrownBy(() -> use(node, 1));
        assertThat(node.deleteGroup(1)).isTrue();
    }

    @Test
    void interrupted_deletion_leaves_the_group_intact_or_deleted() {
        boolean finished = false;
        for (int steps = 0; !finished; steps++) {
            MemoryDisk disk = new MemoryDisk();
            int[] left = {Integer.MAX_VALUE};
            RaftNode node = start(1, failingIf(disk, () -> left[0]-- <= 0));
            use(node, 1);
            left[0] = steps;
            try {
                finished = node.deleteGroup(1);
            } catch (UncheckedIOException expected) {
                assertThat(expected).hasMessageContaining("injected error");
            }
            RaftNode restarted = start(1, disk);
            boolean deleted = restarted.storedGroups().isEmpty();
            assertThat(disk.list("raft").isEmpty()).isEqualTo(deleted);
            assertThat(use(restarted, 1)).isEqualTo(deleted ? 2 : 4);
        }
    }

    @Test
    void group_is_kept_if_custom_stores_cannot_delete() {
        RaftNode node = builder(1, new MemoryDisk()).stores(new MemoryStores()).build();
        use(node, 1);
        assertThatThrownBy(() -> node.deleteGroup(1)).isInstanceOf(UnsupportedOperationException.class);
        assertThat(node.storedGroups()).containsExactly(1L);
        assertThat(use(node, 1)).isEqualTo(4);
    }

    @Test
    void deleted_voter_cannot_start_the_group_again_and_recovers_from_the_others() {
        RaftNode node = start(1, new MemoryDisk());
        RaftGroup<Long> first = node.openGroup(1, ALONE, new CommandCounter());
        Stream.of(2, 3).forEach(id -> start(id, new MemoryDisk()).openGroup(1, Membership.of(), new CommandCounter()));
        write(first);
        await(first.changeMembership(THREE, first.status().configurationIndex()));
        close(first);
        node.deleteGroup(1);

        assertThatThrownBy(() -> use(node, 1)).isInstanceOf(InvalidConfigException.class);
        close(node.openGroup(1, Membership.of(), new CommandCounter()));
        assertThat(node.deleteGroup(1)).isTrue();
        assertThatThrownBy(() -> use(node, 1)).as("after a second deletion").isInstanceOf(InvalidConfigException.class);

        RaftGroup<Long> again = node.openGroup(1, Membership.of(), new CommandCounter());
        assertThat(again.status().repairState()).isEqualTo(RepairState.UNVERIFIED);
        time.advanceTime(5_000_000_000L);
        assertThat(again.status().repairState()).isEqualTo(RepairState.INTACT);
        assertThat(write(again)).isEqualTo(2);
    }

    @Test
    void group_gives_back_disk_space_after_a_snapshot(@TempDir Path directory) throws IOException {
        try (RaftNode node = start(1, new NioDisk(directory))) {
            RaftGroup<Long> group = node.openGroup(1, ALONE, new CommandCounter());
            for (int i = 0; i < 130; i++) {
                write(group);
            }
            time.advanceTime(60_000_000_000L);
            await(group.takeSnapshot());
            time.advanceTime(10_000_000_000L);
            close(group);

            try (Stream<Path> files = Files.walk(directory)) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .isLessThan(512 << 10);
            }
            assertThat(use(node, 1)).isEqualTo(132);
        }
    }
}
