package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionMachine;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A program that calls or overrides only the old names behaves like one that uses only the new names. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
    private static class StatelessMachine implements StateMachine<Long> {
        @Override
        public Long apply(Command command) {
            return command.index();
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) {}
    }

    /** As a future, it inherits an {@code isCancelled()} that knows nothing of the old name. */
    private static final class OldFutureCallback extends CompletableFuture<Long> implements ProposalCallback<Long> {
        @Override
        public boolean hasGivenUp() {
            return true;
        }

        @Override
        public void onApplied(long index, Long result) {
            complete(result);
        }

        @Override
        public void onFailed(RaftException failure) {
            completeExceptionally(failure);
        }
    }

    @Test
    void old_setters_and_getters_use_the_same_settings_as_the_new_ones() {
        RaftConfig config = RaftConfig.builder()
                .leaderPatience(Duration.ofSeconds(1))
                .shutdownPatience(Duration.ofSeconds(3))
                .idleGroupsGoQuiet(true)
                .loopWaitsForDisk(true)
                .build();
        SessionConfig<Long> sessions = SessionConfig.builder(ResultCodec.LONG)
                .patience(Duration.ofSeconds(4))
                .maxUnanswered(5)
                .build();

        assertThat(List.of(config.leaderWaitTimeout(), config.leaderPatience())).containsOnly(Duration.ofSeconds(1));
        assertThat(List.of(config.shutdownTransferTimeout(), config.shutdownPatience()))
                .containsOnly(Duration.ofSeconds(3));
        assertThat(List.of(config.quiesceIdleGroups(), config.idleGroupsGoQuiet()))
                .containsOnly(true);
        assertThat(List.of(config.inlineLogSync(), config.loopWaitsForDisk())).containsOnly(true);
        assertThat(List.of(sessions.commandTimeout(), sessions.patience())).containsOnly(Duration.ofSeconds(4));
        assertThat(List.of(sessions.maxInflightCommands(), sessions.maxUnanswered()))
                .containsOnly(5);
    }

    @Test
    void session_machine_reports_either_override_under_both_names() {
        StateMachine<Long> oldNames = new StatelessMachine() {
            @Override
            public boolean neverWaits() {
                return true;
            }

            @Override
            public boolean readableByAll() {
                return true;
            }
        };
        StateMachine<Long> newNames = new StatelessMachine() {
            @Override
            public boolean isNonBlocking() {
                return true;
            }

            @Override
            public boolean allowsConcurrentReads() {
                return true;
            }
        };

        assertThat(Stream.of(oldNames, newNames).flatMap(DeprecatedNamesTest::flagsOfWrapper))
                .containsOnly(true);
        assertThat(flagsOfWrapper(new StatelessMachine())).containsOnly(false);
    }

    private static Stream<Boolean> flagsOfWrapper(StateMachine<Long> machine) {
        SessionMachine<Long> wrapper = new SessionMachine<>(machine, ResultCodec.LONG);
        return Stream.of(
                wrapper.isNonBlocking(),
                wrapper.neverWaits(),
                wrapper.allowsConcurrentReads(),
                wrapper.readableByAll());
    }

    @Test
    void callback_that_is_a_future_still_cancels_with_the_old_name() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(settings -> settings);
        RaftGroup<Long> group = cluster.node(1).group();
        OldFutureCallback callback = new OldFutureCallback();

        group.propose(group.newProposal(TestCluster.incrementCommand(1)), callback);

        assertThat(cluster.awaitFailure(callback).effect()).isEqualTo(RaftException.Effect.NONE);
    }

    @Test
    void leader_is_queried_with_the_old_names() {
        SteppedCluster cluster = SteppedCluster.startThreeMembers(settings -> settings);
        cluster.node(1).group().answerAsLeader(CompletableFuture::completedFuture);

        CompletableFuture<ByteBuffer> response = cluster.node(2)
                .group()
                .askLeader(ByteBuffer.wrap(new byte[] {7}))
                .toCompletableFuture();

        assertThat(cluster.awaitResult(response).get()).isEqualTo((byte) 7);
    }

    @Test
    void status_has_both_forms_of_the_repair_state_and_prints_the_new_one() {
        RaftStatus status = new RaftStatus(RaftStatus.Role.LEADER, 1, 1, 1, 1, 1, 1, 1, 1, Standing.WHOLE);

        assertThat(status.standing()).isEqualTo(Standing.WHOLE);
        assertThat(status.repairState()).isEqualTo(RepairState.INTACT);
        assertThat(status.toString()).contains("repairState=INTACT");
        assertThat(Stream.of(Standing.values()).map(Standing::toRepairState).map(RepairState::toWire))
                .containsExactly(Standing.values());
    }
}
