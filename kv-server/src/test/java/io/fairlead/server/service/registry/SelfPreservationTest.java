package io.fairlead.server.service.registry;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.lease.LeaseExpiryPolicy;
import io.fairlead.kv.lease.LeaseTimers;
import io.fairlead.server.RegistryRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests self-preservation in virtual time, by calling it as the leader does. */
class SelfPreservationTest {
    private final ManualWorker clock = new ManualWorker();
    private final Map<Long, Client> clients = new LinkedHashMap<>();
    private RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;
    private SelfPreservationState published = SelfPreservationState.INACTIVE;
    private SelfPreservation guard = create(RegistryRules.DEFAULTS);
    private long now;
    private long lastId;
    private long timerReads;

    private final LeaseTimers timers = new LeaseTimers() {
        @Override
        public long term() {
            return 1;
        }

        @Override
        public long nowMillis() {
            return now;
        }

        @Override
        public @Nullable Timer find(long lease) {
            timerReads++;
            Client one = clients.get(lease);
            return one == null
                    ? null
                    : new Timer(
                            one.renewedAt,
                            one.expiry - one.ttl + Math.max(one.ttl / 2, one.interval + 300),
                            one.expiry);
        }
    };

    /** Sends heartbeats, or has a check that removes it after a minute if its TTL is 0. */
    private final class Client {
        final long id = ++lastId;
        final long ttl;
        final long interval;
        RegisteredInstance record;
        long nextHeartbeat;
        long renewedAt = now;
        long expiry;
        boolean isReachable = true;
        Reachability port = Reachability.UNKNOWN;

        Client(InstanceBuilder builder, int ttlSeconds, int intervalSeconds) {
            ttl = ttlSeconds * 1000L;
            interval = intervalSeconds * 1000L;
            expiry = now + ttl;
            nextHeartbeat = now + id * 37 % 100 * interval / 100;
            record = new RegisteredInstance(
                    builder.id("i" + id)
                            .ttlSeconds(ttlSeconds)
                            .registeredMillis(clock.wallMillis())
                            .build(),
                    ttl == 0 ? 0 : id,
                    id);
            clients.put(id, this);
            store(record);
            setReachable(true);
        }

        void setReachable(boolean value) {
            isReachable = value;
            if (ttl == 0) {
                CheckSpec spec = CheckSpec.builder(CheckKind.TCP)
                        .target("app.test:80")
                        .deregisterAfterMillis(60_000)
                        .build();
                Check check = Check.of("tcp", "", "", spec, value ? CheckStatus.PASSING : CheckStatus.CRITICAL);
                record = new RegisteredInstance(record.instance().withCheck(check), 0, id);
                expiry = value ? Long.MAX_VALUE : now + 60_000;
                store(record);
            }
        }

        void store(@Nullable RegisteredInstance after) {
            InstanceKey key = record.instance().key();
            RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(snapshot);
            RegisteredInstance before = builder.remove(key, snapshot.revision() + 1);
            guard.onChanged(key, before, after == null ? null : builder.add(key, after));
            snapshot = builder.build();
        }

        void sendHeartbeat() {
            if (ttl > 0 && now >= nextHeartbeat) {
                nextHeartbeat += interval;
                if (isReachable) {
                    renewedAt = now;
                    expiry = now + ttl;
                    if (record.instance().isSilent()) {
                        update(record.instance().withTimedOut(false));
                    }
                }
            }
        }

        void checkHeartbeatTimeout() {
            Instance old = record.instance();
            HeartbeatTimeout timeout = old.silence();
            if (timeout != null && !timeout.isOver() && now >= expiry - ttl + timeout.afterMillis()) {
                SilentState state = guard.stateAfterTimeout(record, timeout.afterMillis());
                if (state != null) {
                    update(old.silenced(old.withTimedOut(true), state));
                }
            }
        }

        void update(Instance changed) {
            record = new RegisteredInstance(changed, record.lease(), snapshot.revision() + 1, id);
            store(record);
        }

        void remove() {
            clients.remove(id);
            store(null);
        }
    }

    private SelfPreservation create(RegistryRules rules) {
        SelfPreservation created = new SelfPreservation(
                rules,
                SelfPreservation.DEFAULT_PROTECTION_PERCENT,
                clock,
                lease -> {
                    Client client = clients.get(lease);
                    return client == null ? null : client.record.instance();
                },
                () -> published);
        created.testConnectionsWith(instance -> completedFuture(clientOf(instance).port));
        created.onLoaded(snapshot, () -> snapshot);
        return created;
    }

    private Client clientOf(Instance instance) {
        return requireNonNull(clients.get(Long.valueOf(instance.id().substring(1))));
    }

    private List<Client> service(String name, int size) {
        return IntStream.range(0, size)
                .mapToObj(i -> new Client(
                        new InstanceBuilder().service(name).host("h" + lastId).port(80), 30, 10))
                .toList();
    }

    /** Instances that become unhealthy after 15 s without a heartbeat, and are removed after their TTL. */
    private List<Client> serviceWithTimeout(String name, int size, int ttlSeconds) {
        return IntStream.range(0, size)
                .mapToObj(i -> new Client(
                        new InstanceBuilder()
                                .service(name)
                                .host("h" + lastId)
                                .port(80)
                                .silence(new HeartbeatTimeout(15, false)),
                        ttlSeconds,
                        5))
                .toList();
    }

    private long available(List<Client> service) {
        return service.stream()
                .filter(one ->
                        clients.containsKey(one.id) && one.record.instance().isAvailable())
                .count();
    }

    /** Returns the lowest number of available instances during that time. */
    private long runAndWatch(int seconds, List<Client> service) {
        long lowest = Long.MAX_VALUE;
        for (int tick = 0; tick < 4 * seconds; tick++) {
            run(0.25);
            lowest = Math.min(lowest, available(service));
        }
        return lowest;
    }

    private List<Client> fleet(String namespace, int size, int ttl, int interval) {
        return IntStream.range(0, size)
                .mapToObj(i -> new Client(
                        new InstanceBuilder()
                                .namespace(namespace)
                                .service("s" + i / 50)
                                .host("h" + lastId)
                                .port(80),
                        ttl,
                        interval))
                .toList();
    }

    private List<Client> fleet(int size, int ttl, int interval) {
        return fleet("public", size, ttl, interval);
    }

    private Client onOneHost(int port) {
        return new Client(
                new InstanceBuilder().service("orders").host("10.0.1.1").port(port), 3, 1);
    }

    private static void cut(List<Client> fleet, int from, int to) {
        fleet.subList(from, to).forEach(one -> one.setReachable(false));
    }

    /** Returns how many instances are registered afterwards. */
    private int run(double seconds) {
        for (long end = now + (long) (seconds * 1000); now < end; ) {
            now += LeaseExpiryPolicy.HOLD_MILLIS;
            clock.advance(Duration.ofMillis(LeaseExpiryPolicy.HOLD_MILLIS));
            clients.values().forEach(Client::sendHeartbeat);
            guard.onTick(timers);
            for (SilentInstances.Decision decision : guard.takeDecisions(1, Integer.MAX_VALUE)) {
                Client client = clientOf(decision.reviewed().instance());
                client.update(decision.applyTo(client.record.instance()));
            }
            for (Client one : List.copyOf(clients.values())) {
                one.checkHeartbeatTimeout();
                if (one.expiry <= now && !(one.ttl == 0 ? guard.holds(one.record) : guard.suspendsExpiry(one.id))) {
                    one.remove();
                }
            }
        }
        return clients.size();
    }

    private void changeLeader() {
        published = guard.state().holds().isEmpty()
                ? SelfPreservationState.INACTIVE
                : SelfPreservationState.parse(
                        ByteString.copyFromUtf8(guard.state().toJson(1)));
        guard.onLeadershipLost();
        for (Client one : clients.values()) {
            one.renewedAt = Long.MIN_VALUE;
            one.expiry = now + 1125 + (one.expiry <= now ? Math.min(one.ttl, 5000) : one.ttl);
        }
    }

    @ParameterizedTest(name = "TTL {0} s every {1} s, and TTL {2} s every {3} s")
    @CsvSource({"30,10,30,10", "90,30,90,30", "10,3,90,30", "30,25,30,25", "30,27,30,27", "0,0,0,0", "15,5,0,0"})
    @Tag("extended")
    void a_quarter_that_is_cut_off_stays(int ttl, int interval, int otherTtl, int otherInterval) {
        List<Client> some = fleet(50, ttl, interval);
        List<Client> others = fleet(50, otherTtl, otherInterval);
        run(60);
        cut(some, 0, 12);
        cut(others, 0, 13);
        assertThat(run(200)).isEqualTo(100);
        assertThat(guard.state().held()).isEqualTo(25);
        clients.values().forEach(one -> one.setReachable(true));
        assertThat(run(31)).isEqualTo(100);
        assertThat(guard.state().holds()).isEmpty();
    }

    @ParameterizedTest(name = "{1} of {0}, heartbeats every {2} s")
    @CsvSource({"100,15,10", "5,3,10", "100,1,28"})
    void few_instances_expire_on_time(int size, int dead, int interval) {
        List<Client> fleet = fleet(size, 30, interval);
        run(60);
        cut(fleet, 0, dead);
        assertThat(run(30.5)).isEqualTo(size - dead);
    }

    @Test
    void removals_wait_for_slower_heartbeats_and_then_proceed() {
        fleet(50, 90, 30);
        cut(fleet(50, 10, 3), 0, 12);
        assertThat(run(15)).isEqualTo(100);
        assertThat(run(21)).isEqualTo(88);
    }

    @Test
    void few_probed_instances_are_kept_among_many_with_heartbeats() {
        fleet(90, 30, 10);
        cut(fleet(10, 0, 0), 0, 10);
        assertThat(run(100)).isEqualTo(100);
    }

    @Test
    void probed_instances_that_refuse_connections_are_not_kept() {
        List<Client> fleet = fleet(20, 0, 0);
        fleet.forEach(one -> one.port = Reachability.REFUSED);
        cut(fleet, 0, 8);

        assertThat(run(61)).isEqualTo(12);
        assertThat(guard.state().holds()).isEmpty();
    }

    @Test
    void gradual_return_keeps_the_rest_but_not_a_later_failure() {
        List<Client> fleet = fleet(100, 30, 10);
        cut(fleet, 0, 25);
        run(40);
        fleet.subList(0, 20).forEach(one -> one.setReachable(true));
        assertThat(run(200)).isEqualTo(100);
        cut(fleet, 99, 100);
        assertThat(run(31)).isEqualTo(99);
        fleet.subList(20, 23).forEach(one -> one.setReachable(true));
        assertThat(run(59)).isEqualTo(99);
        assertThat(run(12)).isEqualTo(97);
    }

    @Test
    void namespaces_are_counted_and_released_separately() {
        cut(fleet("test", 8, 5, 1), 0, 8);
        cut(fleet("dev", 4, 5, 1), 0, 4);
        cut(fleet("prod", 200, 10, 3), 0, 1);
        assertThat(run(11)).isEqualTo(211);
        guard.release("test"::equals);
        assertThat(run(1)).isEqualTo(203);
        cut(fleet("test", 8, 5, 1), 0, 8);
        assertThat(run(60)).isEqualTo(203);
        cut(fleet("test", 8, 5, 1), 0, 8);
        assertThat(run(10)).isEqualTo(211);
    }

    @Test
    void expiries_within_the_window_count_together() {
        List<Client> fleet = fleet(100, 3, 1);
        for (int i = 0; i < 17; i++) {
            cut(fleet, i, i + 1);
            run(3);
        }
        assertThat(run(5)).isEqualTo(85);
        assertThat(run(60)).isEqualTo(83);
    }

    @Test
    void deregistrations_and_old_failures_do_not_count() {
        cut(fleet(10, 600, 10), 0, 10);
        List<Client> fleet = fleet(30, 3, 1);
        run(400);
        fleet.subList(10, 30).forEach(Client::remove);
        cut(fleet, 0, 1);
        assertThat(run(4)).isEqualTo(19);
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    @Tag("extended")
    void leader_changes_and_wall_clock_jumps_do_not_change_the_maximum_duration(int seconds) {
        List<Client> fleet = fleet(40, 3, 1);
        cut(fleet, 0, 20);
        run(5);
        fleet.subList(0, 15).forEach(one -> one.setReachable(true));
        for (int i = 0; i < 5; i++) {
            changeLeader();
            clock.stepWallClock(Duration.ofSeconds(seconds));
            assertThat(run(119)).isEqualTo(40);
        }
        assertThat(run(10)).isEqualTo(35);
        assertThat(guard.state().holds()).isEmpty();
    }

    @ParameterizedTest(name = "the port changes by {0} every {1} s")
    @CsvSource({"0,1", "1,1", "1,4"})
    void crash_looping_process_counts_once(int portStep, int seconds) {
        List<Client> fleet = fleet(10, 3, 1);
        for (int i = 0; i < 20; i++) {
            onOneHost(8000 + i * portStep).setReachable(false);
            assertThat(run(seconds)).isLessThanOrEqualTo(13);
        }
        cut(fleet, 0, 1);
        assertThat(run(4)).isEqualTo(9);
    }

    @Test
    void crash_loop_before_a_failover_counts_once() {
        fleet(10, 3, 1);
        for (int i = 0; i < 6; i++) {
            onOneHost(8000 + i).setReachable(false);
            run(0.5);
        }
        changeLeader();
        assertThat(run(5)).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"10,20", "2,18"})
    void checkpointed_leases_wait_for_the_first_heartbeats_to_a_new_leader(int dead, int remaining) {
        List<Client> fleet = fleet(20, 30, 10);
        run(30);
        cut(fleet, 0, dead);
        changeLeader();
        fleet.subList(0, 2).forEach(one -> one.expiry = now + 5000);

        assertThat(run(11)).isEqualTo(remaining);
        assertThat(run(60)).isEqualTo(remaining);
    }

    @Test
    void instances_on_the_same_host_count_separately() {
        for (int i = 0; i < 30; i++) {
            onOneHost(8000 + i);
            run(2);
        }
        cut(List.copyOf(clients.values()), 0, 30);
        assertThat(run(10)).isEqualTo(30);
    }

    @ParameterizedTest
    @CsvSource({"true,50,50", "true,51,100", "false,100,0"})
    void thresholds_are_configurable(boolean isOn, int dead, int remaining) {
        guard = create(new RegistryRules(isOn, 50, 0, Duration.ofSeconds(5), Duration.ofSeconds(20), Duration.ZERO));
        List<Client> fleet = fleet(100, 3, 1);
        IntStream.range(0, dead).forEach(i -> fleet.get(i / 2 + i % 2 * 50).setReachable(false));
        assertThat(run(20)).isEqualTo(remaining);
        assertThat(run(5)).isEqualTo(100 - dead);
    }

    @Test
    @Tag("extended")
    void large_namespace_is_sampled_and_only_when_a_removal_is_due() {
        int size = Integer.getInteger("fairlead.guard.instances", 12_000);
        List<Client> fleet = fleet(size, 3, 1);
        run(2);
        assertThat(timerReads).isZero();
        cut(fleet, 0, 1);
        assertThat(run(4)).isEqualTo(size - 1);
        assertThat(timerReads).isLessThan(5_100);
        cut(fleet, 1, size / 5);
        assertThat(run(6)).isEqualTo(size - 1);
    }

    @Test
    void instances_of_a_dead_host_stay_registered_but_are_not_offered() {
        List<Client> orders = service("orders", 24);
        run(100);
        cut(orders, 0, 4);

        assertThat(run(32)).isEqualTo(24);
        assertThat(available(orders)).isEqualTo(20);
        changeLeader();
        assertThat(run(5)).isEqualTo(24);
        assertThat(available(orders)).isEqualTo(20);
        orders.get(0).setReachable(true);
        run(10);
        assertThat(available(orders)).isEqualTo(21);
    }

    @ParameterizedTest
    @CsvSource({"4,UNKNOWN", "1,CONNECTED", "2,CONNECTED"})
    @Tag("extended")
    void service_that_is_cut_off_is_offered_for_the_maximum_duration(int size, Reachability port) {
        service("other", 100);
        List<Client> orders = service("orders", size);
        orders.forEach(one -> one.port = port);
        run(100);
        cut(orders, 0, size);

        assertThat(runAndWatch(300, orders)).isEqualTo(size);
        assertThat(guard.state().held()).isEqualTo(size);
        changeLeader();
        assertThat(runAndWatch(310, orders)).isEqualTo(size);
        assertThat(run(30)).isEqualTo(100);
    }

    @Test
    @Tag("extended")
    void hold_for_one_service_does_not_shorten_that_for_a_later_network_failure() {
        List<Client> fleet = service("other", 20);
        List<Client> frozen = service("frozen", 1);
        frozen.get(0).port = Reachability.CONNECTED;
        cut(frozen, 0, 1);
        run(540);
        cut(fleet, 0, 20);

        assertThat(runAndWatch(550, fleet)).isEqualTo(20);
    }

    @Test
    void later_network_failure_does_not_extend_the_time_for_which_an_instance_is_offered() {
        List<Client> fleet = service("other", 20);
        List<Client> frozen = service("frozen", 1);
        frozen.get(0).port = Reachability.CONNECTED;
        cut(frozen, 0, 1);
        run(540);
        cut(fleet, 0, 20);

        assertThat(runAndWatch(80, frozen)).isEqualTo(1);
        run(12);
        assertThat(available(frozen)).isZero();
    }

    @Test
    void hold_for_one_service_does_not_keep_a_dead_instance_of_another() {
        service("other", 20);
        List<Client> frozen = service("frozen", 1);
        List<Client> dead = service("dead", 1);
        frozen.get(0).port = Reachability.CONNECTED;
        cut(frozen, 0, 1);
        run(100);
        cut(dead, 0, 1);

        assertThat(run(32)).isEqualTo(21);
        assertThat(available(frozen)).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void small_service_stays_offered_after_the_others_that_were_cut_off_are_removed() {
        List<Client> large = service("large", 100);
        List<Client> small = service("small", 2);
        run(100);
        cut(large, 0, 4);
        cut(small, 0, 2);

        assertThat(runAndWatch(500, small)).isEqualTo(2);
        assertThat(clients).hasSize(98);
    }

    @Test
    void first_service_to_time_out_stays_offered_if_other_services_are_late() {
        List<Client> first = serviceWithTimeout("first", 1, 9_000);
        List<Client> others = serviceWithTimeout("others", 3, 9_000);
        first.get(0).nextHeartbeat = 1_000;
        others.forEach(one -> one.nextHeartbeat = 4_000);
        run(20);
        cut(first, 0, 1);
        cut(others, 0, 3);

        assertThat(runAndWatch(500, first)).isEqualTo(1);
    }

    @Test
    void instances_with_a_heartbeat_timeout_are_offered_again_when_the_rest_dies_much_later() {
        List<Client> orders = serviceWithTimeout("orders", 8, 9_000);
        run(100);
        cut(orders, 0, 4);
        run(200);
        assertThat(available(orders)).isEqualTo(4);

        orders.subList(4, 8).forEach(one -> one.port = Reachability.REFUSED);
        cut(orders, 4, 8);
        run(18);

        assertThat(available(orders.subList(0, 4))).isEqualTo(4);
        assertThat(available(orders.subList(4, 8))).isZero();
    }

    @Test
    void removal_that_is_due_after_the_maximum_duration_of_offering_is_still_held() {
        List<Client> orders = serviceWithTimeout("orders", 6, 900);
        run(100);
        cut(orders, 0, 6);

        assertThat(run(1_000)).isEqualTo(6);
        assertThat(available(orders)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"3,UNKNOWN", "6,REFUSED"})
    void service_that_has_died_expires_on_time(int size, Reachability port) {
        service("other", 20);
        List<Client> orders = service("orders", size);
        orders.forEach(one -> one.port = port);
        run(100);
        cut(orders, 0, size);

        assertThat(run(31)).isEqualTo(20);
        assertThat(guard.state().holds()).isEmpty();
    }

    @Test
    void new_instances_on_other_hosts_replace_each_generation() {
        List<Client> old = service("orders", 6);
        for (int generation = 0; generation < 4; generation++) {
            run(40);
            List<Client> next = service("orders", 6);
            cut(old, 0, 6);

            assertThat(run(31)).isEqualTo(6);
            assertThat(guard.state().holds()).isEmpty();
            old = next;
        }
    }

    @Test
    void generation_that_dies_before_the_previous_one_is_silent_is_replaced_too() {
        List<Client> first = service("orders", 6);
        run(100);
        List<Client> second = service("orders", 6);
        run(15);
        cut(first, 0, 6);
        run(1);
        service("orders", 6);
        cut(second, 0, 6);

        assertThat(run(31)).isEqualTo(6);
    }

    @Test
    void offered_instances_are_withheld_once_enough_others_are_live() {
        List<Client> orders = service("orders", 10);
        run(100);
        cut(orders, 0, 8);
        run(35);
        assertThat(available(orders)).isEqualTo(10);

        orders.subList(0, 3).forEach(one -> one.setReachable(true));

        assertThat(run(11)).isEqualTo(10);
        assertThat(available(orders)).isEqualTo(5);
    }

    @Test
    void probed_instances_count_as_live_as_soon_as_they_pass_again() {
        List<Client> orders = fleet(9, 0, 0);
        cut(orders, 0, 9);
        for (Client one : orders) {
            Instance critical = one.record.instance();
            one.update(critical.withEachCheck(check -> check.asUnreachable("timeout")).toBuilder()
                    .silentState(SilentState.OFFERED)
                    .build());
        }
        run(70);
        assertThat(available(orders)).isEqualTo(9);

        orders.subList(0, 5).forEach(one -> one.setReachable(true));

        assertThat(run(1)).isEqualTo(9);
        assertThat(available(orders)).isEqualTo(5);
    }

    @Test
    void offered_instance_is_released_when_its_address_is_taken_or_refuses() {
        List<Client> orders = service("orders", 6);
        run(100);
        cut(orders, 0, 6);
        run(60);

        orders.get(0).port = Reachability.REFUSED;
        new Client(
                orders.get(1).record.instance().withTimedOut(false).toBuilder().service("shop"), 30, 10);

        assertThat(run(3)).isEqualTo(5);
        assertThat(available(orders.subList(2, 6))).isEqualTo(4);
    }

    @ParameterizedTest(name = "restart: {0}")
    @ValueSource(booleans = {false, true})
    void new_leader_releases_instances_that_were_replaced_or_whose_address_was_taken(boolean restarts) {
        List<Client> replaced = service("orders", 6);
        List<Client> taken = service("billing", 4);
        run(100);
        service("orders", 4);
        run(50);
        cut(replaced, 0, 6);
        cut(taken, 0, 4);
        taken.forEach(one -> new Client(one.record.instance().toBuilder().service("shop"), 30, 10));
        run(15);

        changeLeader();
        if (restarts) {
            guard = create(RegistryRules.DEFAULTS);
        }
        run(34);

        assertThat(available(replaced)).isZero();
        assertThat(available(taken)).isZero();
    }

    @Test
    void instances_without_heartbeats_that_are_cut_off_together_do_not_replace_each_other() {
        List<Client> orders = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            orders.add(new Client(
                    new InstanceBuilder().service("orders").host("h" + i).port(80), 0, 0));
            run(12);
        }

        for (Client one : orders) {
            Instance old = one.record.instance();
            one.update(
                    old.silenced(old.withEachCheck(check -> check.asUnreachable("timed out")), SilentState.WITHHELD));
            run(2);
        }

        assertThat(available(orders)).isEqualTo(5);
    }

    @Test
    void services_of_one_process_do_not_take_each_others_address() {
        for (int i = 0; i < 6; i++) {
            new Client(new InstanceBuilder().service("s" + i).host("h").port(80), i < 3 ? 30 : 90, i < 3 ? 10 : 30);
            run(1);
        }
        run(100);
        List<Client> all = List.copyOf(clients.values());
        all.forEach(one -> one.port = Reachability.CONNECTED);
        cut(all, 0, 6);

        assertThat(runAndWatch(120, all)).isEqualTo(6);
    }

    @Test
    void expiry_of_leases_without_an_instance_is_never_suspended() {
        cut(fleet(10, 3, 1), 0, 10);
        run(5);
        assertThat(guard.suspendsExpiry(4711)).isFalse();
    }
}
