package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static io.fairlead.raft.runtime.TestCluster.pollUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.storage.FileStores;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the table in docs/library/failures.md, with two groups that share all threads and use real files. */
class FailingCallbacksTest {
    private static final Membership ALONE = Membership.at("one");

    private final FaultInjector faults = new FaultInjector();
    private final List<Role> roles = new CopyOnWriteArrayList<>();
    private RaftNode node;
    private RaftGroup<Long> group;
    private RaftGroup<Long> neighbor;

    enum Expected {
        STOPS,
        COUNTED,
        THROWN
    }

    static Stream<Arguments> table() {
        return Stream.of(
                        row(
                                Expected.STOPS,
                                FailingCallbacksTest::propose,
                                "StateMachine.apply",
                                "LogStore.append",
                                "LogStore.sync",
                                "DiskFile.write"),
                        row(Expected.STOPS, FailingCallbacksTest::proposeMany, "StateMachine.durableIndex"),
                        row(
                                Expected.STOPS,
                                FailingCallbacksTest::takeSnapshot,
                                "StateMachine.snapshot",
                                "Snapshot.writeTo",
                                "Snapshot.close",
                                "SnapshotStore.create",
                                "Disk.rename"),
                        row(Expected.STOPS, FailingCallbacksTest::addMember, "Transport.addPeer"),
                        row(
                                Expected.STOPS,
                                FailingCallbacksTest::closeGroup,
                                "StateMachine.close",
                                "LogStore.close",
                                "SnapshotStore.close"),
                        row(
                                Expected.COUNTED,
                                FailingCallbacksTest::propose,
                                "RaftListener.onApplied",
                                "RaftListener.onLogSynced",
                                "Recorder.add",
                                "ProposalCallback.isCancelled",
                                "ProposalCallback.onApplied"),
                        row(
                                Expected.COUNTED,
                                FailingCallbacksTest::closeGroup,
                                "RaftListener.onRoleChanged",
                                "RaftListener.onStopped",
                                "Recorder.close"),
                        row(Expected.COUNTED, FailingCallbacksTest::proposeAfterClose, "ProposalCallback.onFailed"),
                        row(Expected.COUNTED, FailingCallbacksTest::read, "read"),
                        row(Expected.COUNTED, FailingCallbacksTest::queryLeader, "setLeaderQueryHandler"),
                        row(
                                Expected.THROWN,
                                FailingCallbacksTest::openGroup,
                                "StateMachine.isNonBlocking",
                                "StateMachine.allowsConcurrentReads",
                                "StateMachine.durableIndex",
                                "StateMachine.restore",
                                "Metrics.open",
                                "Stores.openSnapshots",
                                "LogStore.recovered"))
                .flatMap(row -> row);
    }

    private static Stream<Arguments> row(Expected expected, Consumer<FailingCallbacksTest> trigger, String... methods) {
        return Stream.of(methods)
                .flatMap(method -> Stream.of(new StackOverflowError("injected"), new Exception("injected"))
                        .map(failure -> Arguments.of(method, failure, expected, trigger)));
    }

    @BeforeEach
    void startNode(@TempDir Path directory) {
        PacedClock clock = new PacedClock();
        node = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .loops(1)
                .clock(clock)
                .workers(clock)
                .config(TestCluster.testConfigBuilder()
                        .shutdownTransferTimeout(Duration.ZERO)
                        .build())
                .disk(faults.wrap(Disk.class, new NioDisk(directory)))
                .stores(faults.wrap(Stores.class, new FileStores()))
                .metrics(faults.wrap(Metrics.class, Metrics.NONE))
                .transport(faults.wrap(Transport.class, new MemoryNetwork().newTransport(1)))
                .build();
        node.start();
        neighbor = node.openGroup(FaultInjector.HEALTHY_GROUP, ALONE, new Counter());
        awaitResult(neighbor.propose(incrementCommand(1)));
        group = node.openGroup(1, ALONE, faults.newStateMachine());
        group.addListener(faults.wrap(RaftListener.class, new RaftListener() {}));
        group.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(Role role, long term, long leader, String why) {
                roles.add(role);
            }
        });
        awaitResult(group.propose(incrementCommand(1)));
    }

    @AfterEach
    void closeNode() {
        node.close();
        assertThat(faults.open).isEmpty();
    }

    @ParameterizedTest(name = "{0} throws {1}: {2}")
    @MethodSource("table")
    @Tag("extended")
    void throwable_has_the_documented_effect(
            String method, Throwable failure, Expected expected, Consumer<FailingCallbacksTest> trigger) {
        if (expected == Expected.THROWN) {
            awaitResult(group.takeSnapshot());
            group.close();
        }
        faults.inject(method, () -> FaultInjector.throwUndeclared(failure));

        Throwable thrown = catchThrowable(() -> trigger.accept(this));

        switch (expected) {
            case STOPS -> {
                assertCausedBy(awaitResult(group.stopped().handle((none, cause) -> cause)), failure);
                assertCausedBy(group.status().stopCause(), failure);
                assertThat(roles).endsWith(Role.LEADER, Role.STOPPED);
            }
            case COUNTED -> {
                pollUntil(() -> group.status().callbackFailures() == 1);
                assertCausedBy(group.status().lastCallbackFailure(), failure);
                assertThat(group.status().stopCause()).isNull();
            }
            case THROWN -> assertCausedBy(thrown, failure);
        }
        if (group.isStopped()) {
            openGroup();
        }
        assertBothGroupsWork();
    }

    @ParameterizedTest
    @ValueSource(strings = {"StateMachine.apply", "RaftListener.onLogSynced", "ProposalCallback.isCancelled"})
    void interrupt_flag_closes_no_file(String method) {
        faults.inject(method, () -> Thread.currentThread().interrupt());
        propose();
        pollUntil(faults::hasRunAllFaults);
        assertBothGroupsWork();
    }

    @Test
    void io_exception_in_a_snapshot_is_counted_and_the_next_snapshot_succeeds() {
        IOException failure = new IOException("injected");
        faults.inject("Snapshot.writeTo", () -> FaultInjector.throwUndeclared(failure));
        assertThat(catchThrowable(this::takeSnapshot)).isInstanceOf(RaftException.class);
        assertCausedBy(group.status().lastCallbackFailure(), failure);
        takeSnapshot();
    }

    @Test
    void transport_that_fails_to_close_leaves_no_thread_running() {
        Thread applier = awaitResult(group.read(Consistency.LOCAL, Thread::currentThread));
        Error failure = new StackOverflowError("injected");
        faults.inject("Transport.close", () -> FaultInjector.throwUndeclared(failure));
        assertCausedBy(catchThrowable(node::close), failure);
        assertThat(applier.isAlive()).isFalse();
    }

    private void assertBothGroupsWork() {
        awaitResult(group.propose(incrementCommand(1)));
        assertThat(awaitResult(neighbor.propose(incrementCommand(1)))).isEqualTo(2);
        assertThat(neighbor.status().callbackFailures()).isZero();
    }

    private static void assertCausedBy(@Nullable Throwable actual, Throwable failure) {
        assertThat(Stream.iterate(actual, cause -> cause != null, Throwable::getCause))
                .contains(failure);
    }

    private void openGroup() {
        group = node.openGroup(1, ALONE, faults.newStateMachine());
    }

    private void closeGroup() {
        group.close();
    }

    private void propose() {
        group.propose(group.newProposal(incrementCommand(1)), new ProposalCallback<Long>() {
            @Override
            public boolean isCancelled() {
                faults.onCall("ProposalCallback.isCancelled");
                return false;
            }

            @Override
            public void onApplied(long index, Long result) {
                faults.onCall("ProposalCallback.onApplied");
            }

            @Override
            public void onFailed(RaftException failure) {
                faults.onCall("ProposalCallback.onFailed");
            }
        });
    }

    private void proposeMany() {
        for (int i = 0; i < 1024; i++) {
            propose();
        }
    }

    private void proposeAfterClose() {
        group.close();
        propose();
    }

    private void takeSnapshot() {
        awaitResult(group.takeSnapshot());
    }

    private void addMember() {
        awaitResult(group.changeMembership(Membership.at("one", "two"), -1));
    }

    private void read() {
        awaitResult(group.read(Consistency.LINEARIZABLE, () -> {
            faults.onCall("read");
            return 0;
        }));
    }

    private void queryLeader() {
        group.setLeaderQueryHandler(request -> {
            faults.onCall("setLeaderQueryHandler");
            return CompletableFuture.completedFuture(request);
        });
        awaitResult(group.queryLeader(ByteBuffer.allocate(1)));
    }
}
