package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.IndexAllowance;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RegistrySnapshotTest {
    /** An instance as the server stores it, with a lease and three metadata entries. */
    static RegisteredInstance typical(int service, int number) {
        String host = "10." + (number >> 16) + "." + ((number >> 8) & 255) + "." + (number & 255);
        String json = """
                {"service":"service-%d","id":"%s:8080","host":"%s","port":8080,"zone":"eu-west-1a","ttlSeconds":30,
                 "metadata":{"version":"1.24.%d","environment":"production","team":"payments"},
                 "change":{"atMillis":1,"why":"registered","by":"%s:51234"}}""".formatted(service, host, host, number, host);
        return new RegisteredInstance(InstanceJson.read(json.getBytes(UTF_8)), 1, 1);
    }

    @Test
    void a_million_typical_instances_fit_the_allowance_of_a_2_gib_heap() {
        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(RegistrySnapshot.EMPTY);
        for (int i = 0; i < 100; i++) {
            RegisteredInstance instance = typical(i / 20, 999_900 + i);
            builder.add(instance.instance().key(), instance);
        }
        long reportedBySerialCollector = 1911L << 20;

        assertThat(builder.build().heapBytes() * 10_000)
                .isLessThan(new IndexAllowance(reportedBySerialCollector).allowedBytes());
    }

    @Test
    void random_changes_keep_the_order_and_the_size_of_a_snapshot() {
        Random random = new Random(1);
        Map<String, RegisteredInstance> expected = new TreeMap<>();
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;
        for (int batch = 0; batch < 100; batch++) {
            RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(snapshot);
            for (int change = 0; change < 5; change++) {
                RegisteredInstance instance = typical(0, random.nextInt(12));
                InstanceKey key = instance.instance().key();
                assertThat(builder.remove(key, 1)).isEqualTo(expected.remove(key.id()));
                if (batch < 99 && random.nextBoolean()) {
                    builder.add(key, instance);
                    expected.put(key.id(), instance);
                }
            }
            snapshot = builder.build();

            ServiceKey service = ServiceKey.of("service-0");
            assertThat(snapshot.instances(service)).containsExactlyElementsOf(expected.values());
            assertThat(snapshot.heapBytes())
                    .isEqualTo(
                            expected.values().stream().mapToLong(HeapSizes::of).sum()
                                    + (expected.isEmpty() ? 0 : HeapSizes.of(service)));
        }
    }

    @Test
    void packed_metadata_equals_the_map_that_it_was_made_from() {
        Map<String, String> entries = Map.of("", "empty", "b", "", "ab", "€", "a", "b");
        Map<String, String> packed = PackedMap.of(entries);

        assertThat(packed).isEqualTo(entries).hasSameHashCodeAs(entries).doesNotContainKey("c");
        assertThat(entries).isEqualTo(packed);
        assertThat(packed.keySet()).containsExactly("", "a", "ab", "b");
        assertThat(PackedMap.of(Map.of("a", "bc"))).isNotEqualTo(PackedMap.of(Map.of("ab", "c")));
    }
}
