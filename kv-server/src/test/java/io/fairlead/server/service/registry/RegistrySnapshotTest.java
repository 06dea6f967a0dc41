package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.service.catalog.Catalog;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrySnapshotTest {
    /** Returns a typical instance as the server stores it, with a lease and three metadata entries. */
    static RegisteredInstance typicalInstance(int service, int number) {
        String host = "10." + (number >> 16) + "." + ((number >> 8) & 255) + "." + (number & 255);
        String json = """
                {"service":"service-%d","id":"%s:8080","host":"%s","port":8080,"zone":"eu-west-1a","ttlSeconds":30,
                 "metadata":{"version":"1.24.%d","environment":"production","team":"payments"},
                 "change":{"atMillis":1,"why":"registered","by":"%s:51234"}}""".formatted(service, host, host, number, host);
        return new RegisteredInstance(InstanceJson.read(json.getBytes(UTF_8)), 1, 1);
    }

    @Test
    void million_typical_instances_fit_the_allowance_of_a_2_gib_heap() {
        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(RegistrySnapshot.EMPTY);
        for (int i = 0; i < 100; i++) {
            RegisteredInstance instance = typicalInstance(i / 20, 999_900 + i);
            builder.add(instance.instance().key(), instance);
        }
        long reportedBySerialCollector = 1911L << 20;

        assertThat(builder.build().heapBytes() * 10_000)
                .isLessThan(new IndexAllowance(reportedBySerialCollector).allowedBytes());
    }

    private static RegistrySnapshot snapshotOf(List<String> paths) {
        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(RegistrySnapshot.EMPTY);
        for (String path : paths) {
            String[] names = path.split("/", -1);
            Instance instance = new InstanceBuilder()
                    .namespace(names[0])
                    .group(names[1].isEmpty() ? InstanceKey.DEFAULT_GROUP : names[1])
                    .service(names[2])
                    .id(names.length > 3 ? names[3] : "1")
                    .host("192.0.2.1")
                    .build();
            builder.add(instance.key(), new RegisteredInstance(instance, 0, 1));
        }
        return builder.build();
    }

    @ParameterizedTest
    @CsvSource({
        "api.v2.prod.fairlead, prod/v2/api prod//api.v2 v2.prod//api, prod/v2/api",
        "api.v2.prod.fairlead, prod/V2/api prod//api.v2, prod/V2/api",
        "api.v2.prod.fairlead, prod//api.v2 v2.prod//api PROD/v2/api, prod//api.v2",
        "API.prod.fairlead, PROD//api prod//api, prod//api",
        "api.PROD.fairlead, PROD//api prod//api, PROD//api",
        "com.example.api.prod.fairlead, Prod//com.example.Api, Prod//com.example.Api",
        "api.prod.fairlead, PROD//api Prod//api, "
    })
    void ambiguous_domain_name_resolves_to_the_most_exact_match(String name, String services, @Nullable String owner) {
        DomainNameIndex names = new DomainNameIndex(snapshotOf(List.of(services.split(" ", -1))));

        assertThat(names.owner(name))
                .isEqualTo(
                        owner == null
                                ? null
                                : snapshotOf(List.of(owner)).services().get(0).key());
    }

    @Test
    void snapshot_finds_the_services_of_some_ranges_without_visiting_the_others() {
        List<String> paths =
                IntStream.range(0, 200).mapToObj(i -> "public//s" + i).toList();
        List<KeyRange> ranges = List.of(
                InstanceKey.of("s1", "a").range(),
                InstanceKey.of("s1", "b").range(),
                InstanceKey.below(List.of("public", "DEFAULT_GROUP", "s19"), true),
                ServiceKey.of("s99").range());

        assertThat(snapshotOf(paths).names().overlapping(ranges))
                .extracting(ServiceKey::service)
                .hasSize(13)
                .allMatch(name -> name.matches("s1|s19.?|s99"));
    }

    @Test
    void random_changes_keep_the_order_and_the_size_of_a_snapshot() {
        Random random = new Random(1);
        Map<String, RegisteredInstance> expected = new TreeMap<>();
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;
        for (int batch = 0; batch < 100; batch++) {
            RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(snapshot);
            for (int change = 0; change < 5; change++) {
                RegisteredInstance instance = typicalInstance(0, random.nextInt(12));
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
    void instance_without_a_node_is_found_by_its_host_its_id_and_its_default_check_id() {
        Catalog catalog =
                new Catalog(snapshotOf(List.of("public//a/1", "public//b/1", "public//b/2", "other//c/1")), List.of());

        for (String host : List.of("192.0.2.1", CatalogTerms.ANY_HOST)) {
            assertThat(catalog.ofHost(host)).hasSize(3);
            assertThat(catalog.withServiceId(host, "1")).hasSize(2);
            assertThat(catalog.withCheckId(host, "service:2")).hasSize(1);
        }
        assertThat(catalog.withServiceId("192.0.2.2", "1")).isEmpty();
        assertThat(catalog.withCheckId("192.0.2.2", "service:1")).isEmpty();
    }

    @Test
    void record_of_a_node_is_not_a_service() {
        RegistrySnapshot snapshot = snapshotOf(List.of("@nodes/@nodes/App-1/node", "public//a"));
        InstanceKey key = InstanceKey.ofNode("app-1");

        assertThat(snapshot.find(ServiceKey.of(key))).isNull();
        assertThat(snapshot.instances()).hasSize(1);
        assertThat(snapshot.nodes().find("APP-1")).isNotNull().isSameAs(snapshot.find(key));
        assertThat(snapshot.nodes().withAddress("192.0.2.1")).map(Node::name).containsExactly("App-1");

        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(snapshot);
        assertThat(builder.remove(key, 2)).isNotNull();
        RegistrySnapshot next = builder.build();

        assertThat(next.nodes().withAddress("192.0.2.1")).isEmpty();
        assertThat(next.heapBytes()).isEqualTo(snapshotOf(List.of("public//a")).heapBytes());
    }

    @Test
    void every_scope_sees_its_last_change_even_if_there_are_too_many_to_keep_apart() {
        CatalogRevisions revisions = CatalogRevisions.at(0);
        for (int i = 1; i <= 300; i++) {
            revisions = revisions.afterInstance(
                    i, new RegistryScope("n" + i, "g"), null, typicalInstance(0, i), RegistrySnapshot.EMPTY);
        }

        assertThat(revisions.any(RegistryScope.DEFAULT)).isZero();
        assertThat(revisions.any(new RegistryScope("n7", "g"))).isEqualTo(7);
        assertThat(revisions.any(new RegistryScope("n299", "g"))).isEqualTo(300);
    }

    @Test
    void instances_share_equal_metadata_and_zones() {
        Instance first = typicalInstance(1, 7).instance();
        Instance second = typicalInstance(2, 7).instance();

        assertThat(first.metadata()).isSameAs(second.metadata());
        assertThat(first.zone()).isSameAs(second.zone());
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
