package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.service.configcenter.DocumentVersion.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTrimmerBoundaryTest {
    private static final DocumentId DOCUMENT = new DocumentId("public", "group", "a.txt");
    private static final long VERSION_BYTES = 100;

    @Test
    void oldest_version_is_deleted_only_when_history_exceeds_its_share() {
        assertThat(versionsSelectedForDeletion(3, 3 * VERSION_BYTES)).isEmpty();
        assertThat(versionsSelectedForDeletion(3, 3 * VERSION_BYTES - 1)).containsExactly(1L);
    }

    @Test
    void newest_version_is_kept_even_if_it_exceeds_the_share() {
        assertThat(versionsSelectedForDeletion(3, VERSION_BYTES - 1)).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void one_pass_deletes_at_most_128_versions() {
        assertThat(versionsSelectedForDeletion(130, 0)).hasSize(128);
    }

    @Test
    void rollback_keeps_two_publications_and_one_for_30_days_after_a_deletion() {
        assertThat(expendableAfter(31, Action.PUBLISHED, Action.PUBLISHED, Action.GRAY, Action.PUBLISHED, Action.GRAY))
                .containsExactly(3L, 1L);
        assertThat(expendableAfter(29, Action.PUBLISHED, Action.PUBLISHED, Action.DELETED))
                .containsExactly(1L);
        assertThat(expendableAfter(31, Action.PUBLISHED, Action.PUBLISHED, Action.DELETED))
                .containsExactly(2L, 1L);
    }

    private static List<Long> expendableAfter(int days, Action... oldestFirst) {
        List<HistoryTrimmer.Entry> versions = new ArrayList<>();
        for (Action action : oldestFirst) {
            versions.add(new HistoryTrimmer.Entry(
                    ConfigKeys.versionKey(DOCUMENT, versions.size() + 1L), VERSION_BYTES, action, 0));
        }
        return RollbackVersions.without(versions, Duration.ofDays(days).toMillis()).stream()
                .skip(1)
                .map(version -> ConfigKeys.parseVersionNumber(version.key()))
                .toList();
    }

    private static List<Long> versionsSelectedForDeletion(int versionCount, long shareBytes) {
        List<HistoryTrimmer.Entry> versions = new ArrayList<>();
        for (int number = 1; number <= versionCount; number++) {
            versions.add(new HistoryTrimmer.Entry(ConfigKeys.versionKey(DOCUMENT, number), VERSION_BYTES));
        }
        return HistoryTrimmer.deleteExcessTxn(versions, shareBytes).getSuccessList().stream()
                .map(op ->
                        ConfigKeys.parseVersionNumber(op.getRequestDeleteRange().getKey()))
                .toList();
    }
}
