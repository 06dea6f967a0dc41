package io.fairlead.kv.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.local.VirtualMembers.Member;
import io.fairlead.kv.proto.CompactionRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests locks and their leases in virtual time. */
class LocalLocksTest {
    enum Mode {
        SHARED,
        DEDICATED
    }

    private final Map<Member, LockLeasing> shared = new HashMap<>();
    private VirtualMembers cluster;
    private Member a;
    private Member b;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new VirtualMembers(directory);
        a = cluster.new Member();
        b = cluster.new Member();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void uncontended_lock_takes_two_log_entries_and_reuses_its_key() {
        LockClaim first = held(lock(Mode.SHARED, a));
        release(first);
        long before = cluster.logEntries;
        LockClaim second = held(lock(Mode.SHARED, a));
        release(second);

        assertThat(cluster.logEntries - before).isEqualTo(2);
        assertThat(a.reads).isZero();
        assertThat(second.heldCondition().getKey())
                .isEqualTo(first.heldCondition().getKey());
        assertThat(second.heldCondition()).isNotEqualTo(first.heldCondition());
    }

    @ParameterizedTest
    @EnumSource
    void waiters_acquire_in_order_with_one_scan(Mode mode) {
        int listeners = a.listenerCount();
        List<CompletableFuture<Optional<LockClaim>>> waiters = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            waiters.add(lock(mode, a));
        }
        long token = 0;
        while (!waiters.isEmpty()) {
            LockClaim holder = held(waiters.remove(0));
            assertThat(waiters).noneMatch(CompletableFuture::isDone);
            assertThat(holder.token()).isGreaterThan(token);
            token = holder.token();
            release(holder);
        }
        assertThat(a.reads).isOne();
        assertThat(a.listenerCount()).isEqualTo(mode == Mode.SHARED ? listeners + 1 : listeners);
    }

    @Test
    void nested_names_are_independent() {
        for (String name : List.of("job/a", "job", "job/b")) {
            held(tryLock(Mode.DEDICATED, a, name, Duration.ZERO));
        }
    }

    @ParameterizedTest
    @EnumSource
    void timeout_withdraws_the_request(Mode mode) {
        LockClaim holder = held(tryLock(mode, a, "job", Duration.ZERO));
        var immediate = tryLock(mode, b, "job", Duration.ZERO);
        var timed = tryLock(mode, b, "job", Duration.ofSeconds(3));
        advance(2_990);
        assertThat(immediate).isCompletedWithValue(Optional.empty());
        assertThat(timed).isNotDone();
        advance(20);
        assertThat(timed).isCompletedWithValue(Optional.empty());

        release(holder);
        held(tryLock(mode, a, "job", Duration.ofNanos(1)));
    }

    @ParameterizedTest
    @EnumSource
    void new_requests_end_without_a_quorum(Mode mode) {
        a.isIsolated = true;
        var timed = tryLock(mode, a, "job", Duration.ofSeconds(2));
        var untimed = lock(mode, a);
        advance(2_010);
        assertThat(timed)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("whether the lock is free");
        advance(9_000);
        assertThat(untimed).isCompletedExceptionally();
    }

    @ParameterizedTest
    @EnumSource
    void cancellation_at_any_time_leaves_the_lock_free(Mode mode) {
        for (int micros = 0; micros < 6_000; micros += 500) {
            var request = lock(mode, a);
            cluster.time.advance(Duration.ofNanos(micros * 1_000L));
            if (!request.cancel(false)) {
                release(held(request));
            }
            advance(20);
            assertFree(mode);
        }
    }

    @ParameterizedTest
    @EnumSource
    void failed_request_that_commits_late_does_not_take_the_lock(Mode mode) {
        LockClaim other = held(tryLock(mode, a, "other", Duration.ZERO));
        a.writesToFail = 4;
        var request = tryLock(mode, a, "job", Duration.ZERO);
        advance(1_000);
        assertThat(request).isCompletedExceptionally();

        a.lateWrites.get(0).run();

        assertFree(mode);
        assertThat(other.isHeld()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void failed_release_is_repeated_and_cannot_release_a_later_holder(Mode mode) {
        LockClaim first = held(lock(mode, a));
        a.writesToFail = 2;
        release(first);
        advance(1_000);
        held(lock(mode, a));

        a.lateWrites.forEach(Runnable::run);

        var waiter = lock(mode, b);
        advance(1_000);
        assertThat(waiter).isNotDone();
    }

    @ParameterizedTest
    @EnumSource
    void isolated_holder_is_notified_a_margin_before_the_next_acquires(Mode mode) {
        var lost = held(lock(mode, a)).lost().thenApply(none -> cluster.time.nanoTime());
        var taken = lock(mode, b).thenApply(next -> cluster.time.nanoTime());
        a.areCallbacksBlocked = true;
        a.responseNanos = 2_000_000_000;
        advance(60_000);
        assertThat(lost).isNotDone();

        a.isIsolated = true;
        advance(11_000);

        assertThat(lost).isDone();
        assertThat(taken.getNow(0L) - lost.join()).isGreaterThanOrEqualTo(1_000_000_000);
    }

    @ParameterizedTest
    @EnumSource
    void holder_survives_a_lost_renewal(Mode mode) {
        LockClaim holder = held(lock(mode, a));
        a.isIsolated = true;
        advance(7_000);
        a.isIsolated = false;
        advance(30_000);
        assertThat(holder.isHeld()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void lock_is_not_held_after_a_pause_before_any_timer_runs(Mode mode) {
        LockClaim holder = held(lock(mode, a));
        a.pausedNanos = 9_000_000_000L;
        assertThat(holder.isHeld()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void lost_lease_is_revoked_and_its_waiter_queues_again(Mode mode) {
        cluster.expiresLeases = false;
        LockClaim holder = held(lock(mode, a));
        var waiter = lock(mode, a);
        var leaseLost = a.lease.lost();
        advance(20);
        a.isIsolated = true;
        advance(60_000);
        a.isIsolated = false;
        advance(6_000);

        assertThat(holder.isHeld()).isFalse();
        assertThat(held(waiter).token()).isGreaterThan(holder.token());
        assertThat(leaseLost.isDone()).isEqualTo(mode == Mode.SHARED);
    }

    @Test
    void slow_grant_returns_a_valid_lease() {
        a.responseNanos = 9_500_000_000L;
        CompletableFuture<LocalLease> lease = LocalLease.grant(a, VirtualMembers.TTL);
        advance(1);
        a.responseNanos = 1_000_000;
        advance(20_000);
        assertThat(lease).isCompletedWithValueMatching(LocalLease::isValid);
    }

    @ParameterizedTest
    @EnumSource
    void waiter_survives_a_restart_and_a_compaction(Mode mode) {
        LockClaim holder = held(lock(mode, a));
        var waiter = lock(mode, b);
        advance(20);
        b.responseNanos = 1_000_000_000;
        b.restart();
        release(holder);
        release(held(tryLock(mode, a, "other", Duration.ZERO)));
        cluster.apply(
                KvCommand.Kind.COMPACTION,
                CompactionRequest.newBuilder().setRevision(a.revision()).build());
        advance(3_000);

        held(waiter);
        assertThat(b.reads).isEqualTo(3);
    }

    @Test
    void holder_is_notified_when_another_client_deletes_its_key() {
        LockClaim holder = held(lock(Mode.DEDICATED, a));
        cluster.apply(
                KvCommand.Kind.DELETE_RANGE,
                LockKeys.delete(holder.heldCondition().getKey()).getRequestDeleteRange());
        advance(20);
        assertThat(holder.isHeld()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void stop_ends_every_future(Mode mode) {
        LockClaim holder = held(lock(mode, a));
        var lost = holder.lost();
        var waiter = lock(mode, a);
        advance(20);
        RuntimeException cause = new IllegalStateException("stopped");
        a.stop(cause);
        var late = lock(mode, a);
        advance(20);

        assertThat(lost).isCompleted();
        assertThat(holder.release()).isCompleted();
        assertThatThrownBy(() -> waiter.getNow(Optional.empty())).hasCause(cause);
        assertThatThrownBy(() -> late.getNow(Optional.empty())).hasCause(cause);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void random_faults_never_give_two_holders_or_leave_the_lock_taken(Mode mode) {
        Random random = new Random(Long.getLong("locks.seed", 1));
        List<CompletableFuture<Optional<LockClaim>>> requests = new ArrayList<>();
        List<LockClaim> holders = new ArrayList<>();
        List<Long> overlaps = new ArrayList<>();
        for (int step = Integer.getInteger("locks.steps", 2_000); step > 0; step--) {
            Member member = random.nextBoolean() ? a : b;
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> {
                    var request = tryLock(mode, member, "job", Duration.ofSeconds(random.nextInt(3) * 10L));
                    requests.add(request);
                    var unused = request.thenAccept(result -> result.filter(LockClaim::isHeld)
                            .ifPresent(holder -> {
                                holders.stream()
                                        .filter(LockClaim::isHeld)
                                        .forEach(other -> overlaps.add(other.token()));
                                holders.add(holder);
                            }));
                }
                case 3, 4 -> holders.stream().filter(LockClaim::isHeld).toList().forEach(this::release);
                case 5 ->
                    requests.stream()
                            .filter(request -> !request.isDone())
                            .findFirst()
                            .ifPresent(request -> request.cancel(false));
                case 6 -> member.writesToFail = random.nextInt(3);
                case 7 -> member.isIsolated = random.nextInt(5) == 0;
                case 8 -> member.restart();
                default -> {
                    if (!member.lateWrites.isEmpty()) {
                        member.lateWrites
                                .remove(random.nextInt(member.lateWrites.size()))
                                .run();
                    }
                }
            }
            advance(random.nextInt(random.nextInt(4) == 0 ? 3_000 : 3));
        }
        requests.forEach(request -> request.cancel(false));
        holders.forEach(this::release);
        for (Member member : List.of(a, b)) {
            member.isIsolated = false;
            member.writesToFail = 0;
            advance(12_000);
            member.lateWrites.forEach(Runnable::run);
        }

        assertThat(overlaps).isEmpty();
        assertThat(holders.stream().map(LockClaim::token).toList())
                .hasSizeGreaterThan(50)
                .isSorted()
                .doesNotHaveDuplicates();
        assertFree(mode);
    }

    private CompletableFuture<Optional<LockClaim>> lock(Mode mode, Member member) {
        return tryLock(mode, member, "job", LocalLocks.NO_TIMEOUT);
    }

    private CompletableFuture<Optional<LockClaim>> tryLock(Mode mode, Member member, String name, Duration timeout) {
        LockLeasing leasing = mode == Mode.DEDICATED
                ? LockLeasing.dedicated(member, VirtualMembers.TTL)
                : shared.computeIfAbsent(
                        member,
                        absent -> LockLeasing.shared(member, member.lease, ByteString.copyFromUtf8("guard"), "test"));
        return member.locks.acquire(
                LockKeys.prefixOf(ByteString.copyFromUtf8(name)),
                leasing,
                timeout,
                new LocalLocks.Delivery<>(member.callbacks(), holder -> holder));
    }

    private LockClaim held(CompletableFuture<Optional<LockClaim>> request) {
        advance(50);
        LockClaim holder = request.getNow(Optional.empty()).orElseThrow();
        assertThat(holder.isHeld()).isTrue();
        return holder;
    }

    private void release(LockClaim holder) {
        var unused = holder.release();
        advance(20);
    }

    private void assertFree(Mode mode) {
        release(held(tryLock(mode, b, "job", Duration.ZERO)));
    }

    private void advance(long millis) {
        cluster.time.advance(Duration.ofMillis(millis));
    }
}
