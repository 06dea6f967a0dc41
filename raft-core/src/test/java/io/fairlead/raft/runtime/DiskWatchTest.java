package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private static final long PATIENCE = 100;

    private final List<String> told = new ArrayList<>();
    private final DiskWatch disk = new DiskWatch(PATIENCE, (nanos, now) -> told.add(nanos + " at " + now));

    @Test
    void a_disk_that_answers_in_time_is_not_worth_a_word() {
        disk.onWriting(1, 1000);
        disk.onWriting(2, 1050);
        disk.onWritten(1, 1090);
        assertThat(disk.deadlineNanos()).isEqualTo(1100);
        disk.check(1100);
        assertThat(disk.deadlineNanos()).as("the deadline of the second write").isEqualTo(1150);
        disk.onWritten(2, 1140);
        disk.check(2000);
        assertThat(told).isEmpty();
        assertThat(disk.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_slow_write_is_told_of_until_nothing_waits_any_more() {
        disk.onWriting(1, 1000);
        disk.onWriting(2, 1080);
        disk.check(1099);
        disk.check(1100);
        disk.check(1150);
        disk.check(1200);
        disk.onWritten(1, 1210);
        disk.onWritten(2, 1220);
        assertThat(told).containsExactly("100 at 1100", "200 at 1200", "0 at 1220");
    }
}
