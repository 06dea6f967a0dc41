package io.fairlead.raft.netty;

import static io.fairlead.raft.netty.LoopbackCluster.await;
import static io.fairlead.raft.netty.LoopbackCluster.freeAddresses;
import static io.fairlead.raft.netty.LoopbackCluster.increment;
import static io.fairlead.raft.netty.LoopbackCluster.network;
import static io.fairlead.raft.netty.LoopbackCluster.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests groups whose members restart at other addresses. */
class NewAddressesTest {
    private LoopbackCluster cluster;
    private String[] addresses;
    private Path home;

    @BeforeEach
    void createCluster(@TempDir Path directory) throws Exception {
        home = directory;
        cluster = new LoopbackCluster(directory);
        addresses = freeAddresses(6);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private Membership at(String positions) {
        return Membership.at(
                positions.chars().mapToObj(digit -> addresses[digit - '0']).toArray(String[]::new));
    }

    private void writeOnceAndStop(Membership members) throws Exception {
        List<RaftGroup<Long>> groups = cluster.start(members, builder -> builder);
        await(increment(groups.get(0)));
        for (RaftGroup<Long> group : groups) {
            await(group.readBarrier(Consistency.LINEARIZABLE));
        }
        cluster.stopAll();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"all new, 012, 345", "swapped, 012, 120", "single member, 0, 1"})
    @Tag("extended")
    void new_addresses_are_used_and_stored(String name, String before, String after) throws Exception {
        Membership moved = at(after);
        writeOnceAndStop(at(before));

        assertThat(await(cluster.start(moved, builder -> builder).get(0).explain()))
                .anySatisfy(finding ->
                        assertThat(finding).contains(addresses[0] + ", not " + moved.addressOf(1), "newAddresses"));
        cluster.stopAll();

        for (RaftGroup<Long> group : cluster.start(moved, builder -> {
            builder.newAddresses(moved);
            return builder;
        })) {
            Nodes.awaitCondition(
                    "the new addresses",
                    () -> Membership.of(group.configuration()).equals(moved));
        }
        cluster.stopAll();

        RaftGroup<Long> restarted = cluster.start(moved, builder -> builder).get(0);
        assertThat(await(increment(restarted))).isEqualTo(2);
        assertThat(await(restarted.explain())).noneMatch(finding -> finding.contains("addresses"));
    }

    @Test
    void explain_names_the_remedy_on_a_member_that_was_opened_without_a_list() throws Exception {
        writeOnceAndStop(at("01"));

        RaftGroup<Long> group = cluster.createNode(network(1, addresses[2]), builder -> builder)
                .openGroup(Membership.of(), new Counter());

        assertThat(await(group.explain()))
                .anySatisfy(finding -> assertThat(finding).contains(addresses[1], "newAddresses"));
    }

    @Test
    void member_that_joins_at_every_start_can_move() throws Exception {
        for (Membership members : List.of(at("01"), at("23"))) {
            UnaryOperator<RaftNode.Builder> options = builder ->
                    builder.config(settings().allowsJoining(true).build()).newAddresses(members);
            RaftNode node = cluster.createNode(network(2, members.addressOf(2)), options);
            RaftGroup<Long> group = node.openGroup(Membership.of(), new Counter());
            node.start();
            CompletionStage<?> joined = group.join(members.addressOf(1));
            cluster.start(members.without(2), options);

            await(joined);
            Nodes.awaitCondition(
                    "the address",
                    () -> Membership.of(group.configuration()).addressOf(2).equals(members.addressOf(2)));
            cluster.stopAll();
        }
    }

    @Test
    void later_membership_change_is_not_undone() throws Exception {
        writeOnceAndStop(at("0"));
        RaftGroup<Long> group =
                cluster.start(at("1"), builder -> builder.newAddresses(at("1"))).get(0);
        Nodes.awaitCondition(
                "the new address", () -> Membership.of(group.configuration()).equals(at("1")));
        await(increment(group));

        await(group.changeMembership(at("2"), -1));

        assertThat(await(group.explain())).noneMatch(finding -> finding.contains("addresses"));
        assertThat(Membership.of(group.configuration())).isEqualTo(at("2"));
    }

    @Test
    @Tag("extended")
    void copy_of_a_running_member_stops_and_a_moved_member_returns(@TempDir Path copy) throws Exception {
        writeOnceAndStop(at("01"));
        Path original = home.resolve("member-2");
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, copy.resolve(original.relativize(file)));
            }
        }
        RaftGroup<Long> production = cluster.start(at("01"), builder -> builder).get(1);
        await(increment(production));

        RaftNode node = cluster.createNode(network(2, addresses[2]), builder -> builder.dataDirectory(copy));
        RaftGroup<Long> staging = node.openGroup(Membership.of(), new Counter());
        node.start();

        assertThatThrownBy(() -> await(staging.stopped()))
                .hasMessageContainingAll("copy of a running member", addresses[1]);
        assertThatThrownBy(() -> node.openGroup(Membership.of(), new Counter()))
                .hasMessageContaining("copy of a running member");
        assertThat(await(increment(production))).isEqualTo(3);

        cluster.stopAll();
        assertThat(await(increment(cluster.start(at("03"), builder -> builder).get(1))))
                .isEqualTo(4);
    }

    @Test
    void duplicate_new_address_is_rejected() {
        assertThatThrownBy(() -> cluster.start(at("0"), builder -> builder.newAddresses(at("00"))))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("two members have the address");
    }
}
