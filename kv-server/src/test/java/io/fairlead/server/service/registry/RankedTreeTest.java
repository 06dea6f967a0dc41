package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class RankedTreeTest {
    private record Item(int rank, int key, int version) {}

    private static final Comparator<Item> BY_KEY = Comparator.comparingInt(Item::key);

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 7, 33", "3, 100000, 3000", "4, 40, 1100"})
    void behaves_like_a_sorted_set_and_keeps_its_earlier_versions(long seed, int ranks, int initial) {
        Random random = new Random(seed);
        TreeSet<Item> expected =
                new TreeSet<>(Comparator.comparingInt(Item::rank).thenComparing(BY_KEY));
        RankedTree<Item>.Editor loading = new RankedTree<>(BY_KEY).edit();
        while (expected.size() < initial) {
            Item item = new Item(random.nextInt(ranks) - ranks / 2, random.nextInt(5000), 0);
            if (expected.add(item)) {
                loading.add(item.rank, item);
            }
        }
        RankedTree<Item> tree = loading.build();
        for (int round = 1; round <= 150; round++) {
            RankedTree<Item> before = tree;
            List<Item> itemsBefore = List.copyOf(expected);
            RankedTree<Item>.Editor editor = tree.edit();
            for (int change = 0; change < 100; change++) {
                Item item = new Item(random.nextInt(ranks) - ranks / 2, random.nextInt(5000), round);
                // The tree grows during the first third of the rounds, and is then emptied.
                if (random.nextInt(10) < (round <= 50 ? 8 : 1)) {
                    expected.remove(item);
                    expected.add(item);
                    editor.put(item.rank, item);
                } else {
                    Item gone = round > 50 && expected.ceiling(item) == null && !expected.isEmpty()
                            ? expected.last()
                            : Objects.requireNonNullElse(expected.ceiling(item), item);
                    expected.remove(gone);
                    editor.remove(gone.rank, gone);
                }
            }
            tree = editor.build();

            assertThat(before.stream().toList()).isEqualTo(itemsBefore);
            assertThat(tree.stream().toList()).isEqualTo(List.copyOf(expected));
            assertThat(tree.size()).isEqualTo(expected.size());
            for (Item old : itemsBefore.subList(0, Math.min(40, itemsBefore.size()))) {
                ToIntFunction<Item> probe = other -> BY_KEY.compare(other, old);
                assertThat(tree.find(old.rank, probe)).isEqualTo(expected.contains(old) ? expected.ceiling(old) : null);
                assertThat(tree.stream(old.rank, probe).toList())
                        .isEqualTo(List.copyOf(expected.subSet(old, new Item(old.rank + 1, -1, 0))));
            }
        }
        assertThat(tree.size()).isLessThan(10);
    }
}
