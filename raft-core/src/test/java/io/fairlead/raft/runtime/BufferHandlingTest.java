package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.SnapshotChunk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a group uses exactly the remaining bytes of a buffer, and leaves the caller's buffer unchanged. */
class BufferHandlingTest {
    private static final int MAX_ENTRY_BYTES = 1024;

    private final SteppedCluster cluster = SteppedCluster.startThreeMembers(settings ->
            settings.maxEntryBytes(MAX_ENTRY_BYTES).retainedEntries(0).retainedBytes(1));
    private final RaftGroup<Long> leader = cluster.node(1).group();
    private final RaftGroup<Long> follower = cluster.node(2).group();

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void retried_proposal_contains_the_remaining_bytes_of_its_buffer(BufferLayout layout) {
        ByteBuffer command = layout.copyOf(TestCluster.incrementCommand(7));
        cluster.isolate(1);

        CompletionStage<Long> result = follower.propose(command);

        assertThat(cluster.awaitResult(result)).isEqualTo(7);
        assertThat(command).isEqualTo(TestCluster.incrementCommand(7));
    }

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void command_size_limit_counts_only_the_remaining_bytes(BufferLayout layout) {
        ByteBuffer largest = layout.copyOf(ByteBuffer.allocate(MAX_ENTRY_BYTES));
        ByteBuffer tooLarge = layout.copyOf(ByteBuffer.allocate(MAX_ENTRY_BYTES + 1));

        assertThat(cluster.awaitResult(leader.propose(largest))).isZero();
        assertThat(cluster.awaitFailure(leader.propose(tooLarge))).hasMessageContaining("1025 bytes");
    }

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void leader_request_and_response_of_the_maximum_size_arrive_unchanged(BufferLayout layout) {
        ByteBuffer content = ByteBuffer.allocate(RaftGroup.MAX_QUERY_BYTES).putLong(0, 7);
        ByteBuffer request = layout.copyOf(content);
        leader.setLeaderQueryHandler(received -> CompletableFuture.completedFuture(layout.copyOf(received)));

        assertThat(cluster.awaitResult(follower.queryLeader(request))).isEqualTo(content);
        assertThat(request).isEqualTo(content);
    }

    @Test
    void caller_may_reuse_its_buffer_as_soon_as_the_call_returns() {
        leader.setLeaderQueryHandler(CompletableFuture::completedFuture);
        ByteBuffer buffer = TestCluster.incrementCommand(7);
        CompletionStage<Long> result = follower.propose(buffer);
        CompletionStage<ByteBuffer> response = follower.queryLeader(buffer);

        buffer.putLong(0, 99);

        assertThat(cluster.awaitResult(result)).isEqualTo(7);
        assertThat(cluster.awaitResult(response)).isEqualTo(TestCluster.incrementCommand(7));
    }

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void snapshot_is_assembled_from_reordered_chunks_in_any_buffer_layout(BufferLayout layout) {
        int values = 1_200; // The snapshot needs three chunks.
        cluster.isolate(2);
        cluster.writeValues(1, 1, values);
        cluster.awaitResult(leader.takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(4));
        cluster.heal();
        cluster.holdMessages(SnapshotChunk.class::isInstance);
        cluster.advanceTimeUntil("the first two chunks", () -> cluster.held.size() == 2);

        for (int i = 0; i < 3; i++) {
            SnapshotChunk chunk = (SnapshotChunk) cluster.held.remove(cluster.held.size() - 1);
            cluster.deliver(new SnapshotChunk(
                    chunk.from(),
                    chunk.to(),
                    chunk.snapshotId(),
                    chunk.offset(),
                    layout.copyOf(chunk.data()),
                    chunk.crc32c()));
            cluster.runDueTasks();
        }

        assertThat(cluster.node(2).appliedValues()).isEqualTo(ValueList.rangeClosed(1, values));
    }
}
