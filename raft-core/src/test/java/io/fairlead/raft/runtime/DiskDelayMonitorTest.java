package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskDelayMonitorTest {
    private static final long THRESHOLD = 100;

    private final List<String> reports = new ArrayList<>();
    private final DiskDelayMonitor disk =
            new DiskDelayMonitor(THRESHOLD, (nanos, now) -> reports.add(nanos + " at " + now));

    @Test
    void writes_that_finish_in_time_are_not_reported() {
        disk.onWriteQueued(1, 1000);
        disk.onWriteQueued(2, 1050);
        disk.onWriteSynced(1, 1090);
        assertThat(disk.deadlineNanos()).isEqualTo(1100);
        disk.reportDelayIfDue(1100);
        assertThat(disk.deadlineNanos()).as("the deadline of the second write").isEqualTo(1150);
        disk.onWriteSynced(2, 1140);
        disk.reportDelayIfDue(2000);
        assertThat(reports).isEmpty();
        assertThat(disk.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void slow_write_is_reported_until_all_writes_complete() {
        disk.onWriteQueued(1, 1000);
        disk.onWriteQueued(2, 1080);
        disk.reportDelayIfDue(1099);
        disk.reportDelayIfDue(1100);
        disk.reportDelayIfDue(1150);
        disk.reportDelayIfDue(1200);
        disk.onWriteSynced(1, 1210);
        disk.onWriteSynced(2, 1220);
        assertThat(reports).containsExactly("100 at 1100", "200 at 1200", "0 at 1220");
    }
}
