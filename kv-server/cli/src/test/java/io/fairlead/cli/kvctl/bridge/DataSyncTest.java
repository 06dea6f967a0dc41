package io.fairlead.cli.kvctl.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jspecify.annotations.Nullable;

/** Checks the copying of documents and keys against a model of two stores. */
class DataSyncTest {
    enum Action {
        WRITE,
        DELETE,
        WIPE,
        SWITCH,
        ROUND,
        ROUND_WITH_LOST_RESPONSE,
        ROUND_WITH_CONCURRENT_WRITE
    }

    record Step(Action action, int side, String key) {}

    private static final class World implements DataSync.Baselines {
        final List<Store> sides = List.of(new Store(), new Store());
        final Map<String, String> baselines = new HashMap<>();

        /** Every written value is unique. These have reached the other side. */
        final Set<String> shared = new HashSet<>();

        int source;
        int counter;
        int writes;
        Action fault = Action.ROUND;

        final class Store implements DataStore {
            final Map<String, Item> items = new HashMap<>();

            void set(String key) {
                items.put(key, new Item("v" + ++counter, 0, key.equals("lock") ? LOCK : ""));
            }

            @Override
            public Map<String, Item> list() {
                return Map.copyOf(items);
            }

            @Override
            public @Nullable Value get(String name) {
                Item item = items.get(name);
                return item == null ? null : new Value(ByteString.EMPTY, item.digest(), Map.of());
            }

            @Override
            public void put(String name, Value value, @Nullable Item expected) {
                checkWrite(name, expected);
                items.put(name, new Item(value.digest(), 0, ""));
                shared.add(value.digest());
                DataStore.checkUnchanged(fault != Action.ROUND_WITH_LOST_RESPONSE);
            }

            @Override
            public void delete(String name, Item expected) {
                checkWrite(name, expected);
                assertThat(sides.get(source).items)
                        .as("an empty read removes nothing")
                        .isNotEmpty();
                items.remove(name);
                DataStore.checkUnchanged(fault != Action.ROUND_WITH_LOST_RESPONSE);
            }

            private void checkWrite(String name, @Nullable Item expected) {
                writes++;
                assertThat(this).isNotSameAs(sides.get(source));
                assertThat(name).isNotEqualTo("lock");
                if (fault == Action.ROUND_WITH_CONCURRENT_WRITE) {
                    set(name);
                }
                DataStore.checkUnchanged(Objects.equals(items.get(name), expected));
                if (expected != null) {
                    assertThat(shared).as("values that may be replaced").contains(expected.digest());
                }
            }
        }

        @Override
        public Map<String, String> read() {
            return baselines;
        }

        @Override
        public void write(String name, @Nullable String digest) {
            writes++;
            baselines.compute(name, (key, old) -> digest);
        }

        void apply(Step step) {
            Store side = sides.get(step.side());
            switch (step.action()) {
                case WRITE -> side.set(step.key());
                case DELETE -> side.items.remove(step.key());
                case WIPE -> side.items.clear();
                case SWITCH -> source = step.side();
                default -> round(step.action());
            }
        }

        List<String> round(Action with) {
            fault = with;
            Round round = new Round(source == 0 ? Direction.TO_PEER : Direction.FROM_PEER, () -> true);
            new DataSync("", "here", sides.get(0), "there", sides.get(1), any -> true, this).accept(round);
            return round.findings().stream().map(Finding::subject).toList();
        }
    }

    @Provide
    Arbitrary<List<Step>> histories() {
        return Combinators.combine(
                        Arbitraries.oneOf(
                                List.of(Arbitraries.of(Action.class), Arbitraries.of(Action.ROUND, Action.WRITE))),
                        Arbitraries.of(0, 1),
                        Arbitraries.of("a", "b", "c", "lock"))
                .as(Step::new)
                .list()
                .ofMaxSize(60);
    }

    @Property(tries = 400, seed = "1")
    void any_history_loses_no_write_and_every_difference_is_reported(@ForAll("histories") List<Step> history) {
        World world = new World();
        history.forEach(world::apply);
        world.round(Action.ROUND);
        world.writes = 0;

        assertThat(world.round(Action.ROUND))
                .containsExactlyInAnyOrderElementsOf(Stream.of("a", "b", "c", "lock")
                        .filter(key -> !Objects.equals(
                                world.sides.get(0).get(key), world.sides.get(1).get(key)))
                        .toList());
        assertThat(world.writes).isZero();
    }

    @Property(tries = 200, seed = "1")
    void writes_at_the_source_cause_no_conflict(@ForAll("histories") List<Step> history) {
        World world = new World();
        world.sides.get(0).set("permanent");
        for (Step step : history) {
            if (step.action() != Action.WRITE && step.action() != Action.DELETE) {
                assertThat(world.round(Action.ROUND)).isEmpty();
                assertThat(world.sides.get(0).items).isEqualTo(world.sides.get(1).items);
                world.source = step.side();
            } else if (!step.key().equals("lock")) {
                world.apply(new Step(step.action(), world.source, step.key()));
            }
        }
    }
}
