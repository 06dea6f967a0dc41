package io.fairlead.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the table that tracks when leases are due for expiry or a checkpoint. */
class LeaseDeadlinesTest {
    private final LeaseDeadlines times = new LeaseDeadlines(42, false);

    /** Records the expiries and checkpoints that the lease table reports. */
    private static final class RecordingVisitor implements LeaseDeadlines.Visitor {
        final List<Long> expired = new ArrayList<>();
        final Map<Long, Long> checkpoints = new HashMap<>();
        int remainingCapacity = Integer.MAX_VALUE;

        @Override
        public void onExpired(long id) {
            expired.add(id);
            remainingCapacity--;
        }

        @Override
        public boolean hasCapacity() {
            return remainingCapacity > 0;
        }
    }

    private RecordingVisitor visitDueLeases(long now) {
        RecordingVisitor visitor = new RecordingVisitor();
        times.visitDueLeases(now, visitor);
        times.takeChanges(
                Integer.MAX_VALUE, id -> visitor.checkpoints.put(id, times.remainingSeconds(times.findSlot(id), now)));
        return visitor;
    }

    private static void renew(LeaseDeadlines deadlines, int slot, long now) {
        deadlines.renew(slot, now, now);
    }

    @Test
    void renewal_is_late_after_half_of_the_ttl_or_the_recent_interval() {
        LeaseDeadlines deadlines = new LeaseDeadlines(1, true);
        int slot = deadlines.put(1, 10, 0, 10_000);
        assertThat(deadlines.timer(slot)).isEqualTo(new LeaseTimers.Timer(Long.MIN_VALUE, 5_000, 10_000));
        renew(deadlines, slot, 1_000);
        renew(deadlines, slot, 9_000);
        renew(deadlines, slot, 9_000);
        assertThat(deadlines.timer(slot)).isEqualTo(new LeaseTimers.Timer(9_000, 17_300, 19_000));
        renew(deadlines, slot, 13_000);
        renew(deadlines, slot, 17_000);
        assertThat(deadlines.timer(slot).lateMillis()).isEqualTo(22_000);
        // An outage is not the client's interval.
        deadlines.suspendExpiry(1, 30_000);
        renew(deadlines, slot, 29_900);
        assertThat(deadlines.timer(slot).lateMillis()).isEqualTo(34_900);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("extended")
    void leases_expire_at_their_deadlines_under_random_operations(long seed) {
        Random random = new Random(seed);
        Map<Long, Long> expiries = new HashMap<>();
        long now = 0;
        for (int step = 0; step < 200_000; step++) {
            long id = 1L + random.nextInt(5_000);
            int slot = times.findSlot(id);
            assertThat(slot >= 0).isEqualTo(expiries.containsKey(id));
            switch (random.nextInt(4)) {
                case 0 -> {
                    times.remove(id);
                    expiries.remove(id);
                }
                case 1 -> {
                    times.put(id, 10, 0, now + 10_000);
                    expiries.put(id, now + 10_000);
                }
                default -> {
                    if (slot >= 0) {
                        renew(times, slot, now);
                        expiries.put(id, now + 10_000);
                    }
                }
            }
            if (random.nextInt(1_000) == 0) {
                now += random.nextInt(4_000);
                long at = now;
                List<Long> due = expiries.entrySet().stream()
                        .filter(entry -> entry.getValue() <= at)
                        .map(Map.Entry::getKey)
                        .toList();
                assertThat(visitDueLeases(now).expired).containsExactlyInAnyOrderElementsOf(due);
                due.forEach(times::remove);
                due.forEach(expiries::remove);
            }
        }
        assertThat(times.size()).isEqualTo(expiries.size());
    }

    @Test
    void idle_lease_is_checkpointed_whenever_its_remaining_ttl_halves() {
        times.put(7, 60, 0, 60_000);

        assertThat(visitDueLeases(29_999).checkpoints).isEmpty();
        assertThat(visitDueLeases(30_000).checkpoints).containsEntry(7L, 30L);
        assertThat(visitDueLeases(44_999).checkpoints).isEmpty();
        assertThat(visitDueLeases(45_000).checkpoints).containsEntry(7L, 15L);
    }

    @Test
    void long_idle_lease_is_checkpointed_every_five_minutes() {
        times.put(7, 86_400, 0, 86_400_000);

        assertThat(visitDueLeases(43_200_000).checkpoints).containsEntry(7L, 43_200L);
        assertThat(visitDueLeases(43_499_999).checkpoints).isEmpty();
        assertThat(visitDueLeases(43_500_000).checkpoints).containsEntry(7L, 42_900L);
    }

    @Test
    void lease_with_the_maximum_ttl_is_tracked_correctly() {
        int slot = times.put(7, 9_000_000_000L, 0, 9_000_000_000_000L);

        assertThat(times.grantedSeconds(slot)).isEqualTo(9_000_000_000L);
        assertThat(visitDueLeases(4_600_000_000_000L).checkpoints).containsEntry(7L, 4_400_000_000L);
        assertThat(visitDueLeases(8_999_999_999_000L).expired).isEmpty();
        assertThat(visitDueLeases(9_000_000_000_000L).expired).containsExactly(7L);
    }

    @Test
    void clearing_a_checkpoint_restarts_the_checkpoints_of_that_lease_only() {
        for (int id = 1; id <= 2_000; id++) {
            times.put(id, 100, 3, 3_000);
        }
        assertThat(visitDueLeases(0).checkpoints).isEmpty();
        List<Long> renewed = List.of(1L, 1_500L);

        for (long id : renewed) {
            renew(times, times.findSlot(id), 0);
            times.startOpening(id);
            times.finishOpening(id);
            assertThat(times.grantedSeconds(times.findSlot(id))).isEqualTo(100);
        }

        assertThat(visitDueLeases(50_000).checkpoints).isEqualTo(Map.of(1L, 50L, 1_500L, 50L));
    }

    @Test
    void entry_that_opened_a_lease_has_no_effect_once_its_deadline_is_fixed_again() {
        int slot = times.put(1, 100, 25, 25_000);
        times.startOpening(1);
        times.fixAll(0);

        times.finishOpening(1);

        assertThat(times.state(slot)).isEqualTo(LeaseDeadlines.State.FIXED);
    }

    @Test
    void late_results_for_a_removed_lease_are_ignored() {
        times.put(1, 10, 5, 5_000);
        times.remove(1);

        times.finishOpening(1);
        times.retryExpiry(1);
        times.suspendExpiry(1, 9_000);

        assertThat(times.findSlot(1)).isNegative();
        assertThat(visitDueLeases(60_000).expired).isEmpty();
    }

    @Test
    void expired_lease_is_marked_as_expiring_until_it_is_rescheduled() {
        times.put(1, 60, 0, 60_000);
        int slot = times.put(2, 3, 0, 3_000);

        assertThat(visitDueLeases(3_000).expired).containsExactly(2L);
        assertThat(times.isExpiryPending(slot)).isTrue();

        times.retryExpiry(2);
        assertThat(times.isExpiryPending(slot)).isFalse();
    }

    @Test
    void visitor_at_capacity_receives_the_remaining_leases_in_later_visits() {
        for (int id = 1; id <= 3_000; id++) {
            times.put(id, 10, 0, 10_000);
        }
        List<Long> expired = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            RecordingVisitor visitor = new RecordingVisitor();
            visitor.remainingCapacity = 100;
            times.visitDueLeases(10_000, visitor);
            expired.addAll(visitor.expired);
        }

        assertThat(expired).hasSize(3_000).doesNotHaveDuplicates();
        times.retryExpiry(17);
        assertThat(visitDueLeases(10_000).expired).containsExactly(17L);
    }
}
