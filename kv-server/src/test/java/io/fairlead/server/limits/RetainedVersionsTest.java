package io.fairlead.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.MemoryBudget.Use;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetainedVersionsTest {
    private long nanos;
    private final MemoryBudget budget = new MemoryBudget(1_000, () -> nanos);
    private final RetainedVersions versions = new RetainedVersions(budget);
    private final List<String> disconnected = new ArrayList<>();

    private RetainedVersions.Hold holdCurrentVersion(String client) {
        return versions.current().hold(() -> disconnected.add(client));
    }

    @Test
    void retained_version_is_charged_once_and_only_for_unshared_bytes() {
        versions.advance(800, 0, 0);
        RetainedVersions.Hold first = holdCurrentVersion("a");
        RetainedVersions.Hold same = holdCurrentVersion("b");
        assertThat(budget.bytes(Use.RESPONSES)).isZero();

        versions.advance(800, 100, 0);
        RetainedVersions.Hold second = holdCurrentVersion("c");
        versions.advance(800, 50, 0);
        assertThat(budget.bytes(Use.RESPONSES)).isEqualTo(150);

        second.close();
        same.close();
        assertThat(budget.bytes(Use.RESPONSES)).isEqualTo(150);
        versions.advance(800, 5_000, 5_000);
        assertThat(budget.bytes(Use.RESPONSES)).isEqualTo(800);
        first.close();
        assertThat(budget.bytes(Use.RESPONSES)).isZero();
    }

    @Test
    void only_the_slow_reader_is_disconnected_when_old_versions_exceed_the_budget() {
        versions.advance(600, 0, 0);
        holdCurrentVersion("slow");
        versions.advance(600, 600, 0);
        holdCurrentVersion("recent");
        nanos += 1_000_000_000;

        versions.advance(600, 600, 0);

        assertThat(disconnected).containsExactly("slow");
    }
}
