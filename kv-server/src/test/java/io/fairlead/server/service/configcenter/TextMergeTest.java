package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextMergeTest {
    private static String text(String row) {
        return row.replace(";", "\n").replace("~", "\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "a=1;b=1;, a=2;b=1;, a=1;b=2;, a=2;b=2;",
        "a=1;b=1;, a=2;b=2;, a=1;b=2;, a=2;b=2;",
        "a=1~b=1~, a=2~b=1~, a=1~b=2~, a=2~b=2~",
        "a=1;b=1;, a=2~b=1~, a=1;b=2;, a=2~b=2~",
        "a=1;b=1, a=1;b=2, a=1;b=1;c=1, a=1;b=2;c=1",
        "a;b;c;, b;c;, a;b;, b;"
    })
    void changes_to_different_lines_are_merged(String base, String one, String other, String expected) {
        assertThat(TextMerge.of(text(base), text(one), text(other), 2))
                .isEqualTo(TextMerge.of(text(base), text(other), text(one), 2))
                .isEqualTo(new TextMerge(text(expected), 0));
    }

    @ParameterizedTest
    @CsvSource({
        "a=1, a=2, a=3",
        "a~, a~b~, a~c~",
        "a;b=1;, a;, a;b=2;",
        "a:; x: 1;b:; y: 1;, a:; x: 1;, a:; x: 1;b:; y: 1; z: 1;"
    })
    void overlapping_changes_conflict(String base, String one, String other) {
        assertThat(TextMerge.of(text(base), text(one), text(other), 2).conflicts())
                .isOne();
        assertThat(TextMerge.of(text(base), text(other), text(one), 2).text()).matches(TextMerge::hasMarkers);
    }

    @Test
    void large_document_is_merged_and_a_rewrite_conflicts() {
        String base = IntStream.range(0, 50_000).mapToObj(i -> "k" + i + "=1\n").collect(Collectors.joining());
        String mine = base.replace("k7=1", "k7=2").replace("k49000=1", "k49000=2");
        assertThat(TextMerge.of(base, mine, base.replace("k900=1", "k900=3"), 2))
                .isEqualTo(new TextMerge(mine.replace("k900=1", "k900=3"), 0));
        assertThat(TextMerge.of(base, mine, base.replace("=1", "=3"), 2).conflicts())
                .isPositive();
    }

    @Test
    void clean_merge_of_random_edits_has_exactly_the_changes_of_both() {
        Random random = new Random(1);
        List<String> base = List.of("a=1", "b=1", "c=1", "d=1", "e=1", "f=1");
        for (int round = 0; round < 3000; round++) {
            String mine = edit(base, random);
            String theirs = edit(base, random);
            TextMerge merge = TextMerge.of(String.join("\n", base) + "\n", mine, theirs, 2);
            if (merge.conflicts() == 0) {
                assertThat(merge.text().lines().collect(Collectors.toSet()))
                        .isEqualTo((mine + theirs)
                                .lines()
                                .filter(line -> !base.contains(line) || (mine.contains(line) && theirs.contains(line)))
                                .collect(Collectors.toSet()));
            }
        }
    }

    private static String edit(List<String> lines, Random random) {
        return lines.stream()
                .map(line -> switch (random.nextInt(9)) {
                    case 0 -> "";
                    case 1 -> line.replace("1", random.nextBoolean() ? "2\n" : "3\n");
                    case 2 -> line + "\nnew" + random.nextInt() + "\n";
                    default -> line + "\n";
                })
                .collect(Collectors.joining());
    }
}
