package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.lease.TimeToLive;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.spi.Command;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only the current leader renews and expires leases, and that a new leader takes over all leases. */
class LeaseLeadershipTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private FakeCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new FakeCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Appends requests to the log and applies them on all members. Call this before the first election. */
    private void applyOnAllMembers(KvCommand.Kind kind, List<? extends MessageLite> requests) {
        List<Command> commands = new ArrayList<>();
        for (MessageLite request : requests) {
            commands.add(new Command(
                    cluster.log.size() + commands.size() + 1,
                    1,
                    KvCommand.encode(kind, KvCommand.Origin.NONE, request),
                    true));
        }
        cluster.log.addAll(commands);
        cluster.members.forEach(member -> member.machine.applyAll(commands, (position, result) -> {}));
    }

    /** Grants the leases 1 to {@code count}. */
    private void grantLeases(int count, long seconds) {
        applyOnAllMembers(
                KvCommand.Kind.LEASE_GRANT,
                LongStream.rangeClosed(1, count)
                        .mapToObj(id -> LeaseGrantRequest.newBuilder()
                                .setID(id)
                                .setTTL(seconds)
                                .build())
                        .toList());
    }

    private void attachKeys(long lease, int keys) {
        applyOnAllMembers(
                KvCommand.Kind.PUT,
                IntStream.range(0, keys)
                        .mapToObj(i -> PutRequest.newBuilder()
                                .setKey(bytes(lease + "/" + i))
                                .setLease(lease)
                                .build())
                        .toList());
    }

    private void checkpointLease(long lease, long seconds) {
        applyOnAllMembers(
                KvCommand.Kind.LEASE_CHECKPOINT,
                List.of(CheckpointLeasesRequest.newBuilder()
                        .setTerm(1)
                        .addCheckpoints(
                                LeaseCheckpoint.newBuilder().setID(lease).setRemainingTTL(seconds))
                        .build()));
    }

    private void elect(int member) {
        cluster.elect(member);
        cluster.advanceTime(Duration.ZERO);
    }

    private LeaseKeeper leaseKeeperOf(int member) {
        return cluster.member(member).keeper;
    }

    private boolean leaseExists(long lease) {
        return cluster.member(3).machine.store().lease(lease).isPresent();
    }

    private static ByteBuffer encodeRenewal(long lease) {
        return ByteBuffer.allocate(10)
                .put((byte) 1)
                .put((byte) 1)
                .putLong(lease)
                .flip();
    }

    /** A new leader loads 1,000 leases at a time, so this test needs two batches. */
    @Test
    void new_leader_expires_all_leases_of_earlier_terms() {
        grantLeases(1_002, 2);
        elect(1);

        cluster.advanceTime(Duration.ofSeconds(5));

        assertThat(LongStream.rangeClosed(1, 1_002).filter(this::leaseExists)).isEmpty();
    }

    @Test
    void idle_time_of_a_lease_that_is_not_loaded_yet_counts_from_the_election() {
        grantLeases(1_002, 60);
        checkpointLease(1, 30);
        cluster.elect(1);

        CompletionStage<Long> left = leaseKeeperOf(1).ifIdle(1_002, 10_000, () -> {
            throw new AssertionError("the lease is not idle");
        });

        assertThat(cluster.awaitResult(left)).isBetween(10_000L, 12_000L);
    }

    /**
     * The worker runs one task per millisecond, so the lease is loaded after its renewal and before its checkpoint is
     * cleared.
     */
    @Test
    void renewal_of_a_lease_that_is_not_loaded_yet_is_not_undone_by_loading_it() {
        grantLeases(3_001, 60);
        checkpointLease(3_001, 2);
        cluster.member(1).process.queueNanos = 1_000_000;
        cluster.elect(1);

        ByteBuffer response = cluster.awaitResult(leaseKeeperOf(1).handleQuery(encodeRenewal(3_001)));

        assertThat(response.getLong()).isEqualTo(60);
        cluster.advanceTime(Duration.ofSeconds(10));
        assertThat(leaseExists(3_001)).isTrue();
    }

    /** A lease whose keys total more than 2 MiB is expired by several commands. */
    @Test
    @Tag("extended")
    void new_leader_does_not_renew_a_partially_expired_lease() {
        grantLeases(1, 60);
        applyOnAllMembers(
                KvCommand.Kind.PUT,
                IntStream.range(0, 40)
                        .mapToObj(i -> PutRequest.newBuilder()
                                .setKey(bytes(i + "k".repeat(64 << 10)))
                                .setLease(1)
                                .build())
                        .toList());
        applyOnAllMembers(
                KvCommand.Kind.LEASE_EXPIRE,
                List.of(ExpireLeasesRequest.newBuilder().setTerm(1).addIDs(1).build()));
        assertThat(leaseExists(1)).isTrue();
        elect(1);

        assertThat(cluster.awaitResult(leaseKeeperOf(1).renew(1))).isZero();

        assertThat(leaseExists(1)).isFalse();
    }

    @Test
    void leader_without_a_quorum_does_not_acknowledge_a_renewal() {
        grantLeases(1, 60);
        elect(1);
        cluster.member(1).isolate();

        CompletionStage<ByteBuffer> renewal = leaseKeeperOf(1).handleQuery(encodeRenewal(1));
        cluster.advanceTime(FakeCluster.REQUEST_TIMEOUT.plus(SECOND));

        assertThat(renewal).isCompletedExceptionally();
    }

    /** One expiry command takes no further leases after it has deleted 200 keys. */
    @Test
    void leases_that_did_not_fit_into_one_expiry_are_expired_by_the_next() {
        grantLeases(3, 2);
        attachKeys(1, 200);
        attachKeys(2, 200);
        elect(1);

        cluster.advanceTime(Duration.ofSeconds(4));

        assertThat(LongStream.rangeClosed(1, 3).filter(this::leaseExists)).isEmpty();
    }

    @Test
    void former_leader_proposes_nothing_and_rejects_requests() {
        grantLeases(1, 20);
        elect(1);
        elect(2);
        int entries = cluster.log.size();

        for (int i = 0; i < 6; i++) {
            cluster.advanceTime(Duration.ofSeconds(5));
            assertThat(cluster.awaitResult(leaseKeeperOf(2).renew(1))).isEqualTo(20);
        }
        CompletionStage<ByteBuffer> renewal = leaseKeeperOf(1).handleQuery(encodeRenewal(1));
        CompletionStage<Long> write = leaseKeeperOf(1).ifIdle(1, 0, () -> CompletableFuture.completedFuture(true));
        cluster.advanceTime(SECOND);

        assertThat(cluster.log).hasSize(entries);
        assertThat(renewal).isCompletedExceptionally();
        assertThat(write).isCompletedExceptionally();
    }

    /**
     * The read barrier of the request succeeds, but another leader may have renewed the lease between the two terms.
     */
    @Test
    void request_of_an_earlier_term_fails_although_the_member_leads_again() {
        grantLeases(1, 60);
        elect(1);
        CompletionStage<ByteBuffer> renewal = leaseKeeperOf(1).handleQuery(encodeRenewal(1));
        cluster.advanceTime(Duration.ZERO);

        elect(2);
        elect(1);
        cluster.advanceTime(SECOND);

        assertThat(renewal).isCompletedExceptionally();
    }

    @Test
    void write_for_an_idle_lease_is_not_started_twice_or_for_an_unknown_lease() {
        grantLeases(1, 60);
        elect(1);
        cluster.advanceTime(Duration.ofSeconds(5));
        List<Long> writes = new ArrayList<>();

        for (long lease : List.of(1L, 1L, 2L)) {
            var unused = leaseKeeperOf(1).ifIdle(lease, 1_000, () -> {
                writes.add(lease);
                return new CompletableFuture<>();
            });
        }
        cluster.advanceTime(SECOND);

        assertThat(writes).containsExactly(1L);
    }

    @Test
    void failed_idle_lease_write_completes_when_the_term_ends() {
        grantLeases(1, 60);
        elect(1);
        cluster.advanceTime(Duration.ofSeconds(5));
        CompletableFuture<Boolean> write = new CompletableFuture<>();
        CompletionStage<Long> result = leaseKeeperOf(1).ifIdle(1, 1_000, () -> write);
        cluster.advanceTime(SECOND);

        elect(2);
        write.completeExceptionally(new IllegalStateException("the leader has changed"));
        cluster.advanceTime(SECOND);

        assertThat(result).isCompletedWithValue(0L);
    }

    @Test
    void time_to_live_is_zero_for_a_suspended_lease_and_negative_for_an_unknown_lease() {
        grantLeases(1, 2);
        cluster.suspendedLeases.add(1L);
        elect(1);

        assertThat(cluster.awaitResult(leaseKeeperOf(2).timeToLive(2))).isEqualTo(new TimeToLive(-1, 0));
        assertThat(cluster.awaitResult(leaseKeeperOf(2).renew(2))).isZero();
        cluster.advanceTime(Duration.ofSeconds(10));
        assertThat(cluster.awaitResult(leaseKeeperOf(2).timeToLive(1))).isEqualTo(new TimeToLive(0, 2));
    }

    @Test
    void final_checkpoint_reports_failure_if_it_is_not_committed() {
        grantLeases(1, 60);
        elect(1);
        cluster.advanceTime(Duration.ofSeconds(25));

        CompletionStage<Boolean> inOtherTerm = leaseKeeperOf(1).prepareToLeave();
        cluster.advanceTime(Duration.ZERO);
        elect(2);
        assertThat(cluster.awaitResult(inOtherTerm)).isFalse();

        assertThat(cluster.awaitResult(leaseKeeperOf(2).prepareToLeave()))
                .as("nothing to write")
                .isTrue();
        cluster.advanceTime(Duration.ofSeconds(25));
        cluster.member(2).isolate();
        assertThat(cluster.awaitResult(leaseKeeperOf(2).prepareToLeave())).isFalse();
    }

    @Test
    void closed_lease_keeper_fails_pending_calls_and_expires_nothing() {
        grantLeases(1, 2);
        elect(1);
        CompletionStage<Long> renewal = leaseKeeperOf(1).renew(1);

        leaseKeeperOf(1).close();
        cluster.advanceTime(Duration.ofSeconds(10));

        assertThat(renewal).isCompletedExceptionally();
        assertThat(leaseExists(1)).isTrue();
    }
}
