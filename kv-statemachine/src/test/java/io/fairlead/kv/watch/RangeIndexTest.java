package io.fairlead.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.ByteRange;
import net.jqwik.api.constraints.Size;
import org.jspecify.annotations.Nullable;

/** Compares lookups in the index of watched ranges with a linear scan of all ranges. */
class RangeIndexTest {
    /** Builds a watcher group from two random bytes, which give the start and the length of its key range. */
    private static WatcherGroup watcherGroupFromBytes(byte[] numbers) {
        byte[] from = key(numbers[0]);
        byte @Nullable [] to = numbers[1] == 0 ? null : key((byte) (numbers[0] + numbers[1]));
        return new WatcherGroup(WatchSpec.of(numbers[1] == 1 ? KeyRange.of(from) : KeyRange.between(from, to), 0));
    }

    private static byte[] key(byte number) {
        return number % 3 == 0
                ? new byte[] {(byte) (number / 3)}
                : new byte[] {(byte) (number / 3), (byte) (number % 3)};
    }

    @Property(seed = "1", tries = 300)
    @Tag("extended")
    void lookup_returns_exactly_the_ranges_that_contain_the_key(
            @ForAll @Size(max = 200) List<@Size(2) byte @ByteRange(min = 0, max = 40) []> changes) {
        RangeIndex index = RangeIndex.EMPTY;
        List<WatcherGroup> all = new ArrayList<>();
        for (byte[] change : changes) {
            WatcherGroup group = watcherGroupFromBytes(change);
            WatcherGroup known = index.find(group);
            assertThat(known != null).isEqualTo(all.contains(group));
            if (known == null) {
                index = index.withGroup(group);
                all.add(group);
            } else {
                index = index.withoutGroup(known);
                all.remove(known);
            }
        }
        for (byte number = 0; number < 90; number++) {
            byte[] key = key(number);
            List<WatcherGroup> found = new ArrayList<>();
            index.forEachGroupWatchingKey(key, found::add);
            List<WatcherGroup> expected =
                    all.stream().filter(group -> group.containsKey(key)).toList();
            assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(index.isKeyWatched(key)).isEqualTo(!expected.isEmpty());
        }
        assertThat(index.isEmpty()).isEqualTo(all.isEmpty());
    }
}
