package io.fairlead.raft.session;

import static io.fairlead.raft.session.Replica.TIMEOUT;
import static io.fairlead.raft.session.Replica.expectedResult;
import static io.fairlead.raft.session.Replica.incrementRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a persistent state machine recovers the session table together with the effects of the commands (rule X-7
 * in package-info.java).
 */
class SessionsOnDiskTest {
    private final LedgerOnDisk.Disk disk = new LedgerOnDisk.Disk();

    private Replica restartReplica() {
        Replica replica = new Replica(new LedgerOnDisk(disk));
        replica.index = replica.machine.durableIndex();
        return replica;
    }

    private static void flush(Replica replica) {
        ((LedgerOnDisk) replica.inner).flush();
    }

    @Test
    void cached_result_survives_a_crash() {
        Replica replica = restartReplica();
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        flush(replica);
        replica = restartReplica();
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
        assertThat(replica.machine.sessions()).isOne();
    }

    @Test
    void checkpoint_carries_the_sessions_of_a_state_machine_that_does_not_store_them(@TempDir Path directory)
            throws Exception {
        Replica replica = new Replica(new EmptyFiles());
        replica.openSession();
        Replica other = new Replica(new EmptyFiles());

        replica.machine.checkpoints().orElseThrow().writeCheckpoint(SnapshotFiles.at(directory), replica.index);
        other.machine.checkpoints().orElseThrow().restoreCheckpoint(SnapshotFiles.at(directory), replica.index);

        assertThat(other.machine.sessions()).isOne();
    }

    private static final class EmptyFiles implements FileStateMachine<Long> {
        @Override
        public Long apply(Command command) {
            return 0L;
        }

        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) {}

        @Override
        public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) {
            assertThat(source.path()).isEmptyDirectory();
        }
    }

    @Test
    void command_lost_in_a_crash_is_executed_again_by_the_log_replay() {
        Replica replica = restartReplica();
        long session = replica.openSession();
        flush(replica);
        replica.apply(incrementRequest(session, 1, 10));
        replica = restartReplica();
        assertThat(replica.index).isEqualTo(session);
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
    }

    @Test
    void snapshot_of_a_persistent_state_machine_includes_the_session_table() throws IOException {
        Replica replica = restartReplica();
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        Replica other = new Replica(new LedgerOnDisk(new LedgerOnDisk.Disk()));
        other.openSession();
        other.machine.restore(new ByteArrayInputStream(replica.takeSnapshotBytes()), replica.index);
        other.index = replica.index;
        assertThat(other.machine.sessions()).isOne();
        assertThat(other.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
    }

    /**
     * Applies one random log to an in-memory replica and to a persistent one that crashes, and compares all results.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void crashing_member_returns_the_same_results_as_one_that_keeps_running(long seed) {
        Random random = new Random(seed);
        List<SessionRequest> log = new ArrayList<>();
        List<Long> opened = new ArrayList<>();
        List<Answer<Long>> answers = new ArrayList<>();
        Replica steady = new Replica(new Ledger());
        Replica crashing = restartReplica();
        for (int i = 0; i < 2_000; i++) {
            // Use recently opened sessions, so that most requests reach a session that still exists.
            long session = opened.isEmpty() ? 1 : opened.get(Math.max(0, opened.size() - 1 - random.nextInt(6)));
            SessionRequest request = randomRequest(random, session, log.size());
            log.add(request);
            answers.add(steady.apply(request));
            if (request instanceof SessionRequest.Open) {
                opened.add(steady.index);
            }
            if (random.nextInt(10) == 0) {
                while (crashing.index < log.size()) {
                    int next = (int) crashing.index;
                    int end = Math.min(log.size(), next + 1 + random.nextInt(5));
                    assertThat(crashing.applyAll(log.subList(next, end).toArray(new SessionRequest[0])))
                            .isEqualTo(answers.subList(next, end));
                    if (random.nextInt(4) == 0) {
                        flush(crashing);
                    }
                    if (random.nextInt(8) == 0) {
                        crashing = restartReplica();
                    }
                }
                assertThat(crashing.machine.sessions()).isEqualTo(steady.machine.sessions());
            }
        }
    }

    private static SessionRequest randomRequest(Random random, long session, int length) {
        long sequence = 1L + random.nextInt(20);
        return switch (random.nextInt(8)) {
            case 0 -> new SessionRequest.Open(0, TIMEOUT, 3, 4);
            case 1 -> new SessionRequest.Clock(1, length * 20L);
            case 2 -> new SessionRequest.KeepAlive(session, sequence / 4);
            case 3 ->
                random.nextInt(10) == 0
                        ? new SessionRequest.Close(session)
                        : new SessionRequest.Plain(Ledger.incrementCommand(1));
            default -> incrementRequest(session, sequence, 1 + sequence / 2, 1);
        };
    }

    @Test
    void persistent_state_machine_that_does_not_store_sessions_is_rejected() {
        SessionMachine<Long> machine = new SessionMachine<>(
                new Ledger() {
                    @Override
                    public long durableIndex() {
                        return 17;
                    }
                },
                ResultCodec.LONG);
        assertThatThrownBy(machine::durableIndex).hasMessageContaining("KeepsSessions");
    }
}
