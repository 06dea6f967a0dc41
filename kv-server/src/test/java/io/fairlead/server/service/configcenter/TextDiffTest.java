package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.PatchFailedException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TextDiffTest {
    private static DocumentVersion newDocumentVersion(String content) {
        return DocumentVersion.of(
                1, DocumentVersion.Action.PUBLISHED, new Author("", "", ""), ContentType.TEXT, content, null);
    }

    private static String generateLargeDocument(String prefix) {
        return IntStream.range(0, 20_000)
                .mapToObj(i -> prefix + i)
                .collect(Collectors.joining("\n", "1\n2\n3\n4\n", "\n5\n6\n7\n8\n"));
    }

    @Test
    void expensive_diff_falls_back_to_a_single_hunk() throws PatchFailedException {
        String before = generateLargeDocument("a");
        String after = generateLargeDocument("b");

        List<String> diff = TextDiff.of(
                        new DocumentId("n", "g", "d"), newDocumentVersion(before), newDocumentVersion(after))
                .lines()
                .toList();

        assertThat(diff.get(2)).isEqualTo("@@ -2,20006 +2,20006 @@");
        assertThat(UnifiedDiffUtils.parseUnifiedDiff(diff)
                        .applyTo(before.lines().toList()))
                .isEqualTo(after.lines().toList());
    }
}
