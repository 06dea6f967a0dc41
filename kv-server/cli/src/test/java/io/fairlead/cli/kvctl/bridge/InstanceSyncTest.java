package io.fairlead.cli.kvctl.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore.Registration;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the copying of instances against a model of two registries, in virtual time. */
class InstanceSyncTest {
    enum Action {
        REGISTER,
        DRAIN,
        DEREGISTER,
        FOREIGN_COPY,
        WIPE,
        TOGGLE_LINK,
        TOGGLE_LOST_RESPONSES,
        RESTART,
        ROUND
    }

    record Step(Action action, int side, int port, int weight) {}

    /** Like ZooKeeper, side 1 keeps the previous copy. It also loses the weight, which must not cause rewrites. */
    private static final class Registry implements InstanceStore {
        final Map<String, Registration> entries = new TreeMap<>();
        final boolean isLossy;
        boolean isDown;
        boolean losesResponses;
        boolean isWiped;
        int writes;

        Registry(boolean isLossy) {
            this.isLossy = isLossy;
        }

        void add(String key, InstanceBuilder instance) {
            entries.put(key, new Registration(instance.build(), key, 0, true));
        }

        @Override
        public Listing read() {
            failIf(isDown);
            isWiped &= entries.isEmpty();
            return new Listing(List.copyOf(entries.values()), !isWiped, List.of());
        }

        @Override
        public void put(Instance copy, @Nullable Registration previous) {
            assertThat(copy.host()).isNotEqualTo("foreign");
            assertThat(copy.zone()).as("the side of the original").isEqualTo(isLossy ? "0" : "1");
            writes++;
            add(
                    "copy " + (isLossy ? Copies.markOf(copy) : copy.id()),
                    copy.toBuilder().weight(isLossy ? 1 : copy.weight()));
            failIf(losesResponses);
        }

        @Override
        public void remove(Registration copy) {
            assertThat(copy.location()).startsWith("copy ");
            writes++;
            entries.remove(copy.location());
            failIf(losesResponses);
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new IllegalStateException("no response");
            }
        }

        Stream<Instance> all(String kind) {
            return entries.values().stream()
                    .filter(one -> one.location().startsWith(kind))
                    .map(Registration::instance);
        }

        List<Integer> ports(String kind) {
            return all(kind).map(Instance::port).toList();
        }
    }

    private static final class World {
        final List<Registry> sides = List.of(new Registry(false), new Registry(true));
        final AtomicLong nanos = new AtomicLong();
        Task task = start(false);

        Task start(boolean prefersLocal) {
            var rules = new InstanceSync.Rules(
                    "here",
                    "there",
                    new ServiceSelection(List.of(), List.of(), null),
                    prefersLocal,
                    Duration.ofMinutes(5));
            return new InstanceSync(
                            rules, "public", sides.get(0), sides.get(1), nanos::get, new Parallel(Runnable::run))
                    .comparison();
        }

        void apply(Step step) {
            Registry side = sides.get(step.side());
            String key = "original " + step.port();
            InstanceBuilder instance = new InstanceBuilder()
                    .service("orders")
                    .id(key)
                    .host("host")
                    .port(step.port())
                    .weight(step.weight())
                    .zone("" + step.side())
                    .metadata(Map.of("v", "" + step.weight()));
            switch (step.action()) {
                case REGISTER -> side.add(key, instance);
                case DRAIN -> side.add(key, instance.status(InstanceStatus.DRAINING));
                case DEREGISTER -> side.entries.remove(key);
                case FOREIGN_COPY ->
                    side.add("foreign", instance.host("foreign").metadata(Map.of(Copies.MARK, "0".repeat(32))));
                case WIPE -> {
                    side.entries.clear();
                    side.isWiped = true;
                }
                case TOGGLE_LINK -> side.isDown = !side.isDown;
                case TOGGLE_LOST_RESPONSES -> side.losesResponses = !side.losesResponses;
                case RESTART -> task = start(false);
                case ROUND -> round(Duration.ofSeconds(10L * step.weight()));
            }
        }

        void round(Duration after) {
            nanos.addAndGet(after.toNanos());
            Map<Registry, List<Integer>> mustStay = new HashMap<>();
            for (int i = 0; i < 2; i++) {
                Registry source = sides.get(i);
                Registry target = sides.get(1 - i);
                boolean isUnknown = source.isDown || (source.isWiped && source.entries.isEmpty());
                mustStay.put(
                        target,
                        target.ports("copy").stream()
                                .filter(port -> !target.ports("original").contains(port))
                                .filter(port -> isUnknown
                                        || source.all("original")
                                                .anyMatch(one -> one.port() == port && one.isAvailable()))
                                .toList());
            }
            Round round = task.run(new Round(Direction.OFF, () -> true));
            assertThat(round.findings())
                    .allMatch(one -> one.kind() != Kind.ERROR || one.detail().equals("no response"));
            mustStay.forEach((target, ports) -> assertThat(target.ports("copy")).containsAll(ports));
        }

        /** Returns the ports of the copies on the other side. */
        List<Integer> after(Action action, int side, int port) {
            apply(new Step(action, side, port, 1));
            round(Duration.ZERO);
            return sides.get(1 - side).ports("copy");
        }
    }

    @Provide
    Arbitrary<List<Step>> histories() {
        return Combinators.combine(
                        Arbitraries.oneOf(
                                List.of(Arbitraries.of(Action.class), Arbitraries.of(Action.ROUND, Action.REGISTER))),
                        Arbitraries.of(0, 1),
                        Arbitraries.of(1, 2, 3, 4),
                        Arbitraries.of(1, 2, 3))
                .as(Step::new)
                .list()
                .ofMaxSize(80);
    }

    @Property(tries = 400, seed = "1")
    @Tag("extended")
    void any_history_converges_and_then_causes_no_writes(@ForAll("histories") List<Step> history) {
        World world = new World();
        history.forEach(world::apply);
        world.sides.forEach(side -> {
            side.isDown = false;
            side.losesResponses = false;
        });
        // A side that stays empty is never believed.
        world.after(Action.REGISTER, 0, 9);
        IntStream.range(0, 2).forEach(any -> world.round(InstanceSync.RECOVERY_TIME));
        world.sides.forEach(side -> side.writes = 0);
        world.after(Action.RESTART, 0, 0);

        Function<Instance, String> values =
                one -> one.port() + " " + one.metadata().get("v");
        for (int i = 0; i < 2; i++) {
            Registry target = world.sides.get(i);
            assertThat(target.writes).isZero();
            assertThat(target.all("copy").map(values))
                    .containsExactlyInAnyOrderElementsOf(world.sides
                            .get(1 - i)
                            .all("original")
                            .filter(one -> one.isAvailable()
                                    && !target.ports("original").contains(one.port()))
                            .map(values)
                            .toList());
        }
    }

    @Test
    void deregistration_of_the_last_instance_crosses_at_once() {
        World world = new World();
        assertThat(world.after(Action.REGISTER, 1, 1)).containsExactly(1);
        assertThat(world.after(Action.DEREGISTER, 1, 1)).isEmpty();
    }

    @Test
    void clients_of_a_wiped_side_get_time_to_return() {
        World world = new World();
        world.after(Action.REGISTER, 0, 9);
        world.after(Action.REGISTER, 1, 1);
        world.after(Action.REGISTER, 1, 2);
        world.apply(new Step(Action.WIPE, 1, 0, 1));

        assertThat(world.after(Action.REGISTER, 1, 1)).containsOnly(1, 2);
        assertThat(world.after(Action.DEREGISTER, 1, 1)).containsOnly(2);
        world.round(InstanceSync.RECOVERY_TIME);
        assertThat(world.sides.get(0).ports("copy")).isEmpty();
    }

    @Test
    void side_that_prefers_local_instances_gets_copies_only_without_them() {
        World world = new World();
        world.task = world.start(true);
        world.apply(new Step(Action.REGISTER, 0, 1, 1));
        assertThat(world.after(Action.REGISTER, 1, 2)).isEmpty();
        assertThat(world.after(Action.DRAIN, 0, 1)).isEmpty();
        assertThat(world.sides.get(0).ports("copy")).containsExactly(2);
    }
}
