package io.fairlead.kv.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
    private static final String LETTERS = "abcdefgh";

    @Test
    void union_of_adjacent_ranges_covers_a_range_that_spans_both() {
        KeyRanges ranges = KeyRanges.union(List.of(range("m", "t"), range("a", "m")));

        assertThat(ranges.covers(range("c", "p"))).isTrue();
        assertThat(ranges.covers(range("c", "t"))).isTrue();
        assertThat(ranges.covers(range("c", "u"))).isFalse();
        assertThat(ranges.covers(range("c", "\0"))).isFalse();
    }

    @Test
    void single_key_does_not_cover_an_unbounded_range() {
        KeyRanges ranges = KeyRanges.union(List.of(range("c", null)));

        assertThat(ranges.covers(range("c", null))).isTrue();
        assertThat(ranges.covers(range("c", "\0"))).isFalse();
        assertThat(KeyRanges.union(List.of(range("c", "\0"))).covers(range("x", "\0")))
                .isTrue();
    }

    /** Each letter represents all keys up to the next letter, so a set of letters models a union of ranges. */
    @RepeatedTest(50)
    void union_covers_exactly_the_keys_of_its_ranges(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        List<KeyRange> ranges = new ArrayList<>();
        TreeSet<Integer> letters = new TreeSet<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            int from = random.nextInt(LETTERS.length());
            int to = from + 1 + random.nextInt(LETTERS.length() - from);
            ranges.add(letterRange(from, to));
            for (int letter = from; letter < to; letter++) {
                letters.add(letter);
            }
        }
        KeyRanges union = KeyRanges.union(ranges);

        for (int from = 0; from < LETTERS.length(); from++) {
            for (int to = from + 1; to <= LETTERS.length(); to++) {
                assertThat(union.covers(letterRange(from, to)))
                        .as("%s over %s to %s", letters, from, to)
                        .isEqualTo(letters.subSet(from, to).size() == to - from);
            }
        }
    }

    private static KeyRange letterRange(int from, int to) {
        return range(LETTERS.substring(from, from + 1), to == LETTERS.length() ? "\0" : LETTERS.substring(to, to + 1));
    }

    private static KeyRange range(String from, @Nullable String end) {
        return KeyRange.of(bytes(from), end == null ? new byte[0] : bytes(end));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
