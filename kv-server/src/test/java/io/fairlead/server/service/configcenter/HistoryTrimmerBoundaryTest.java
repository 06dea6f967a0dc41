package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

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
