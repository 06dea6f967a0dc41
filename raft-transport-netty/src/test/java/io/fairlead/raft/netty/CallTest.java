package io.fairlead.raft.netty;

import static io.fairlead.raft.netty.LoopbackCluster.await;
import static io.fairlead.raft.netty.LoopbackCluster.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.netty.Nodes.Node;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the traffic of processes that are not members, or that claim the ID of one. */
class CallTest {
    private static final Heartbeat HEARTBEAT = new Heartbeat(1, 2, 3, 4, 5, 6);
    private static final Heartbeat REVERSE = new Heartbeat(2, 1, 3, 4, 5, 6);

    private final Nodes nodes = new Nodes();
    private final Node seed = nodes.startNode(1);

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    private static CompletableFuture<byte[]> call(Node caller, String address) {
        return caller.transport.call(address, 7, new byte[3 << 10]);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:PORT",
        "localhost:PORT",
        "' 127.0.0.1:PORT '",
        "[::ffff:127.0.0.1]:PORT",
        "'UNUSED, localhost:PORT'"
    })
    void call_needs_only_an_address(String form) throws Exception {
        Node caller = nodes.startNode(2);
        String address =
                form.replace("PORT", "" + Address.parse(seed.address()).port()).replace("UNUSED", freeAddresses(1)[0]);

        assertThat(await(call(caller, address))).startsWith(7, 2).hasSize(64 << 10);
        assertThat(seed.stats().accepted()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:7000, is a URL",
        "localhost, port is missing",
        "[::1], port is missing",
        "'', host:port",
        "::1:7000, in brackets",
        "localhost: 7000, contains a space",
        ":7000, no host",
        "localhost:70000, 0 to 65535"
    })
    void invalid_address_is_explained(String address, String cause) {
        seed.transport.addPeer(2, address);

        assertThat(seed.transport.problemWith(2).orElseThrow()).contains(cause);
        assertThatThrownBy(() -> await(call(seed, address)))
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void call_to_another_cluster_names_both_ids() {
        Node other = nodes.startNode(2, 42, "127.0.0.1:0", options -> options);

        assertThatThrownBy(() -> await(call(seed, other.address())))
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cluster ID 42, but this process has " + Nodes.CLUSTER);
    }

    @Test
    void call_to_a_closed_port_may_be_retried() {
        assertThatThrownBy(() -> await(call(seed, freeAddresses(1)[0])))
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining("Connection refused");
    }

    @Test
    @Tag("extended")
    void more_calls_than_pending_handshakes_succeed_after_cancelled_ones() throws Exception {
        List<CompletableFuture<byte[]>> unanswered = Stream.generate(
                        () -> seed.transport.call(seed.address(), 0, new byte[1]))
                .limit(20)
                .toList();
        List<CompletableFuture<byte[]>> calls = Stream.generate(() -> call(seed, seed.address()))
                .limit(2L * Acceptor.MAX_PENDING_HANDSHAKES)
                .toList();

        unanswered.forEach(call -> call.cancel(false));

        for (CompletableFuture<byte[]> call : calls) {
            assertThat(await(call)).startsWith(7, 1);
        }
    }

    @Test
    void close_fails_unanswered_calls() {
        CompletableFuture<byte[]> call = seed.transport.call(nodes.startNode(2).address(), 0, new byte[1]);

        seed.transport.close();

        assertThatThrownBy(() -> await(call)).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void advertised_address_has_the_actual_port() {
        assertThat(seed.transport.advertisedAddress()).isEqualTo(seed.address());
    }

    @Test
    void member_with_a_wildcard_address_gets_replies_but_cannot_join() throws Exception {
        Node wildcard = nodes.startNode(2, Nodes.CLUSTER, "0.0.0.0:0", options -> options);
        wildcard.addPeer(seed);
        wildcard.send(REVERSE);
        seed.awaitMessage();

        seed.send(HEARTBEAT);

        assertThat(wildcard.awaitMessage()).isEqualTo(HEARTBEAT);
        assertThatThrownBy(wildcard.transport::advertisedAddress).hasMessageContaining("set advertisedAddress");
    }

    private Node startConnectedMember() {
        Node member = nodes.startNode(2);
        member.addPeer(seed);
        seed.addPeer(member);
        member.awaitOutboundConnectionCount(2);
        seed.awaitOutboundConnectionCount(2);
        return member;
    }

    @Test
    void removed_member_gets_replies_while_it_is_connected() throws Exception {
        Node member = startConnectedMember();

        seed.transport.removePeer(2);
        seed.send(HEARTBEAT);

        assertThat(member.awaitMessage()).isEqualTo(HEARTBEAT);
    }

    @Test
    void second_process_with_an_id_is_rejected_until_the_first_has_stopped() throws Exception {
        Node member = startConnectedMember();
        Node second = nodes.startNode(2);

        await(call(second, seed.address()));
        second.addPeer(seed);
        Nodes.awaitCondition(
                "a rejection", () -> second.transport.problemWith(1).isPresent());
        seed.send(HEARTBEAT);
        member.send(REVERSE);

        assertThat(second.transport.problemWith(1).orElseThrow())
                .contains("in use by the process at " + member.address());
        assertThat(member.awaitMessage()).isEqualTo(HEARTBEAT);
        assertThat(seed.awaitMessage()).isEqualTo(REVERSE);
        assertThat(member.stats().connectionsLost() + seed.stats().connectionsLost())
                .isZero();

        member.transport.close();
        second.awaitOutboundConnectionCount(2);
    }

    @Test
    void member_at_its_configured_address_displaces_a_process_that_took_its_id() throws Exception {
        Node second = nodes.startNode(2);
        String address = freeAddresses(1)[0];
        seed.transport.addPeer(2, address);
        second.addPeer(seed);
        seed.awaitOutboundConnectionCount(2);

        Node member = nodes.startNode(2, Nodes.CLUSTER, address, options -> options);
        member.addPeer(seed);
        seed.awaitOutboundConnectionCount(4);
        seed.send(HEARTBEAT);

        assertThat(member.awaitMessage()).isEqualTo(HEARTBEAT);
    }
}
