package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.NoOpOutbox;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.ServerSettings;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests pending reads on a member that knows no leader. */
class ReadTrackerTest {
    private static final long TIMEOUT = 1_000;

    private final VirtualWorker notifier = new VirtualWorker();
    private final ReadTracker reads =
            new ReadTracker(1, TIMEOUT, new AtomicInteger(1), task -> {}, () -> 0, notifier, 0);

    private final RaftServer server = new RaftServer(
            new ServerSettings(1, 3_000_000, 1_000_000, 4096, 16, 1 << 20, 1 << 24, 1 << 20, 2048),
            new RestoredState(
                    new HardState(1, 0, 0),
                    EntryId.ZERO,
                    EntryId.ZERO,
                    List.of(),
                    List.of(new ConfigurationAt(
                            EntryId.ZERO, Configuration.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b"))))),
                    List.of(),
                    0,
                    RepairState.INTACT,
                    false),
            7,
            0,
            new NoOpOutbox());

    /** Expired reads must be dropped, or an isolated member's memory use would grow with every read. */
    @Test
    void read_that_timed_out_is_not_kept_for_the_next_leader() {
        ReadFuture read = new ReadFuture(false, () -> {});
        reads.add(read);
        reads.requestReadIndex(server, 0);
        reads.expireReads(0, TIMEOUT - 1, Refusal::name);
        assertThat(reads.hasQueuedRetries()).isTrue();

        reads.expireReads(0, TIMEOUT, Refusal::name);
        notifier.advanceTime(0);

        assertThat(read).isCompletedExceptionally();
        assertThat(reads.isEmpty()).isTrue();
        assertThat(reads.hasQueuedRetries()).isFalse();
    }
}
