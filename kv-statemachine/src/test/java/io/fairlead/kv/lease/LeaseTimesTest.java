package io.fairlead.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the table that tracks when leases are due for expiry or a checkpoint. */
class LeaseTimesTest {
    private final LeaseTimes times = new LeaseTimes(42);

    /** Records the expiries and checkpoints that the lease table reports. */
    private static final class Seen implements LeaseTimes.Visitor {
        final List<Long> expired = new ArrayList<>();
        final Map<Long, Long> noted = new HashMap<>();
        int patience = Integer.MAX_VALUE;

        @Override
        public void expired(long id) {
            expired.add(id);
            patience--;
        }

        @Override
        public void noted(long id, long remainingSeconds) {
            noted.put(id, remainingSeconds);
            patience--;
        }

        @Override
        public boolean isReady() {
            return patience > 0;
        }
    }

    private Seen visit(long now) {
        Seen seen = new Seen();
        times.visit(now, seen);
        return seen;
    }

    @Test
    void a_leader_that_leaves_tells_of_those_that_have_missed_a_heartbeat() {
        times.put(1, 30, 0, 30_000);
        times.put(2, 30, 0, 20_500);
        times.put(3, 30, 0, 19_500);
        times.put(4, 30, 0, 400);
        times.remove(4);

        Seen seen = new Seen();
        times.visitSilent(0, 10, seen);

        assertThat(seen.noted).isEqualTo(Map.of(3L, 20L));
        assertThat(times.notedSeconds(times.find(3)))
                .as("the checkpoint is recorded, so that a renewal can clear it")
                .isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void every_lease_is_found_and_expires_at_its_time(long seed) {
        Random random = new Random(seed);
        Map<Long, Long> expiries = new HashMap<>();
        long now = 0;
        for (int step = 0; step < 200_000; step++) {
            long id = 1L + random.nextInt(5_000);
            int slot = times.find(id);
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
                        times.extend(slot, now + 10_000);
                        expiries.put(id, now + 10_000);
                    }
                }
            }
            if (random.nextInt(1_000) == 0) {
                now += random.nextInt(4_000);
                long at = now;
                List<Long> due = expiries.entrySet().stream()
                        .filter(each -> each.getValue() <= at)
                        .map(Map.Entry::getKey)
                        .toList();
                assertThat(visit(now).expired).containsExactlyInAnyOrderElementsOf(due);
                due.forEach(times::remove);
                due.forEach(expiries::remove);
            }
        }
        assertThat(times.size()).isEqualTo(expiries.size());
    }

    @Test
    void an_idle_lease_is_noted_when_half_of_what_it_had_is_over() {
        times.put(7, 60, 0, 60_000);

        assertThat(visit(29_999).noted).isEmpty();
        assertThat(visit(30_000).noted).containsEntry(7L, 30L);
        assertThat(visit(44_999).noted).isEmpty();
        assertThat(visit(45_000).noted).containsEntry(7L, 15L);
    }

    @Test
    void a_long_lease_is_noted_every_five_minutes_once_it_is_idle() {
        times.put(7, 86_400, 0, 86_400_000);

        assertThat(visit(43_200_000).noted).containsEntry(7L, 43_200L);
        assertThat(visit(43_499_999).noted).isEmpty();
        assertThat(visit(43_500_000).noted).containsEntry(7L, 42_900L);
    }

    @Test
    void a_lease_of_the_longest_time_there_is_can_be_kept() {
        int slot = times.put(7, 9_000_000_000L, 0, 9_000_000_000_000L);

        assertThat(times.grantedSeconds(slot)).isEqualTo(9_000_000_000L);
        assertThat(visit(4_600_000_000_000L).noted).containsEntry(7L, 4_400_000_000L);
        assertThat(visit(8_999_999_999_000L).expired).isEmpty();
        assertThat(visit(9_000_000_000_000L).expired).containsExactly(7L);
    }

    @Test
    void clearing_a_checkpoint_restarts_the_checkpoints_of_that_lease_only() {
        for (int id = 1; id <= 2_000; id++) {
            times.put(id, 100, 3, 3_000);
        }
        assertThat(visit(0).noted).isEmpty();
        List<Long> renewed = List.of(1L, 1_500L);

        for (long id : renewed) {
            times.extend(times.find(id), 52_000);
            times.clearNote(id, 3);
            assertThat(times.notedSeconds(times.find(id))).isZero();
            assertThat(times.grantedSeconds(times.find(id))).isEqualTo(100);
        }

        assertThat(visit(2_000).noted).isEqualTo(Map.of(1L, 50L, 1_500L, 50L));
    }

    @Test
    void clearing_an_older_checkpoint_keeps_the_newer_one() {
        times.put(1, 100, 25, 25_000);

        times.clearNote(1, 50);

        assertThat(times.notedSeconds(times.find(1))).isEqualTo(25);
    }

    @Test
    void late_results_for_a_removed_lease_are_ignored() {
        times.put(1, 10, 5, 5_000);
        times.remove(1);

        times.clearNote(1, 5);
        times.showAgain(1);
        times.hold(1, 9_000);

        assertThat(times.find(1)).isNegative();
        assertThat(visit(60_000).expired).isEmpty();
    }

    @Test
    void expired_lease_is_ending_until_it_is_shown_again() {
        times.put(1, 60, 0, 60_000);
        int slot = times.put(2, 3, 0, 3_000);

        assertThat(visit(3_000).expired).containsExactly(2L);
        assertThat(times.isEnding(slot)).isTrue();

        times.showAgain(2);
        assertThat(times.isEnding(slot)).isFalse();
    }

    @Test
    void final_checkpoint_is_limited_and_omits_expired_and_removed_leases() {
        long now = 100_000;
        times.put(1, 30, 0, now);
        times.put(2, 30, 0, now + 20_000);
        for (int id = 3; id <= 6; id++) {
            times.put(id, 30, 0, now + 1_000L * id);
        }
        times.remove(3);

        Seen seen = new Seen();
        times.visitSilent(now, 2, seen);

        assertThat(seen.noted).isEqualTo(Map.of(4L, 4L, 5L, 5L));
        assertThat(seen.expired).isEmpty();
    }

    @Test
    void who_has_enough_is_shown_the_rest_later() {
        for (int id = 1; id <= 3_000; id++) {
            times.put(id, 10, 0, 10_000);
        }
        List<Long> expired = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            Seen seen = new Seen();
            seen.patience = 100;
            times.visit(10_000, seen);
            expired.addAll(seen.expired);
        }

        assertThat(expired).hasSize(3_000).doesNotHaveDuplicates();
        times.showAgain(17);
        assertThat(visit(10_000).expired).containsExactly(17L);
    }
}
