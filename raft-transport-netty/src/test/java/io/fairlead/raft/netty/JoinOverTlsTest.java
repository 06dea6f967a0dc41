package io.fairlead.raft.netty;

import static io.fairlead.raft.netty.LoopbackCluster.TIMEOUT;
import static io.fairlead.raft.netty.LoopbackCluster.await;
import static io.fairlead.raft.netty.LoopbackCluster.freeAddresses;
import static io.fairlead.raft.netty.LoopbackCluster.increment;
import static io.fairlead.raft.netty.LoopbackCluster.network;
import static io.fairlead.raft.netty.LoopbackCluster.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests joining and leaving over real connections with mutual TLS. */
class JoinOverTlsTest {
    private Path directory;
    private LoopbackCluster cluster;
    private Certificates authority;
    private String[] addresses;
    private int processes;

    @BeforeEach
    void createCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new LoopbackCluster(directory);
        authority = Certificates.createAuthority(directory, "ca");
        addresses = freeAddresses(5);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static Tls tls(String name, Certificates issuer, Certificates trusted) throws Exception {
        issuer.issueCertificate(name, builder -> builder.addSanIpAddress("127.0.0.1"));
        return Tls.ofPem(issuer.certificateFile(name), issuer.keyFile(name), trusted.caCertificateFile(), true);
    }

    private NettyTransportConfig.Builder secureNetwork(long memberId, String address) throws Exception {
        NettyTransportConfig.Builder config =
                network(memberId, address).tls(tls("member-" + memberId, authority, authority));
        config.peerCheck(PeerCheck.byCertificate((id, certificate) ->
                certificate.getSubjectX500Principal().getName().equals("CN=member-" + id)));
        return config;
    }

    private RaftGroup<Long> start(NettyTransportConfig.Builder network, Membership initial) {
        // The long election timeout keeps the leader in place on a slow machine.
        RaftConfig config = settings()
                .allowsJoining(true)
                .membershipTimeout(TIMEOUT)
                .electionTimeout(Duration.ofSeconds(3))
                .build();
        Path data = directory.resolve("process-" + processes++);
        RaftNode node =
                cluster.createNode(network, builder -> builder.config(config).dataDirectory(data));
        RaftGroup<Long> group = node.openGroup(initial, new Counter());
        node.start();
        return group;
    }

    private RaftGroup<Long> startFirstMember() throws Exception {
        return start(secureNetwork(1, addresses[0]), Membership.at(addresses[0]));
    }

    @Test
    @Tag("extended")
    void group_grows_to_five_and_shrinks_to_three() throws Exception {
        List<RaftGroup<Long>> groups = new ArrayList<>(List.of(startFirstMember()));
        for (int id = 2; id <= 5; id++) {
            RaftGroup<Long> group =
                    start(secureNetwork(id, id == 5 ? "127.0.0.1:0" : addresses[id - 1]), Membership.of());
            groups.add(group);

            assertThat(await(group.join(addresses[id - 1], addresses[id - 2])).voters())
                    .hasSize(id);
            assertThat(await(increment(group))).isEqualTo(id - 1);
        }
        RaftGroup<Long> last = groups.get(4);

        await(last.transferLeadership(2));
        Nodes.awaitCondition("the new leader", () -> last.status().leader() == 2);
        await(groups.get(0).leave());
        await(groups.get(1).leave());
        await(last.readBarrier(Consistency.LINEARIZABLE));

        assertThat(await(increment(last))).isEqualTo(5);
        assertThat(last.configuration().voters()).containsExactly(3L, 4L, 5L);
    }

    @Test
    @Tag("extended")
    void process_without_an_accepted_certificate_is_told_why_it_cannot_join() throws Exception {
        RaftGroup<Long> first = startFirstMember();
        Certificates other = Certificates.createAuthority(directory, "other-ca");

        assertJoinFails(joiner(), "the peer uses TLS");
        assertJoinFails(joiner().tls(tls("member-2", other, authority)), "rejected the certificate of this member");
        assertJoinFails(joiner().tls(tls("member-2", other, other)), "must be signed by a trusted CA");
        assertJoinFails(joiner().tls(withoutClientCertificates()), "rejected the certificate of this member");
        assertJoinFails(joiner().tls(tls("web", authority, authority)), "does not allow the certificate CN=web");
        assertThat(first.configuration().members()).hasSize(1);
    }

    @Test
    void process_with_tls_is_told_that_the_group_has_none() throws Exception {
        start(network(1, addresses[0]), Membership.at(addresses[0]));

        assertJoinFails(secureNetwork(2, addresses[1]), "the remote side does not use TLS");
    }

    @Test
    @Tag("extended")
    void process_with_an_id_in_use_cannot_join() throws Exception {
        startFirstMember();
        RaftGroup<Long> second = start(secureNetwork(2, addresses[1]), Membership.of());
        await(second.join(addresses[0]));

        assertJoinFails(secureNetwork(1, addresses[2]), "in use");
        assertJoinFails(secureNetwork(2, addresses[3]), "in use");
        assertThat(await(increment(second))).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void leader_may_listen_on_a_wildcard_address_but_a_joiner_must_advertise_one() throws Exception {
        start(secureNetwork(1, addresses[0].replace("127.0.0.1", "0.0.0.0")), Membership.at(addresses[0]));

        assertJoinFails(secureNetwork(2, "0.0.0.0:0"), "set advertisedAddress");
        await(start(secureNetwork(2, addresses[1]), Membership.of()).join(addresses[0]));
    }

    @Test
    void only_required_client_certificates_authenticate_peers() throws Exception {
        assertThat(Stream.of(secureNetwork(1, addresses[0]), joiner().tls(withoutClientCertificates()), joiner()))
                .map(config -> new NettyTransport(config.build()).authenticatesPeers())
                .containsExactly(true, false, false);
    }

    private Tls withoutClientCertificates() throws Exception {
        return Tls.of(
                SslContextBuilder.forClient()
                        .trustManager(authority.caCertificateFile().toFile())
                        .build(),
                SslContextBuilder.forServer(
                                authority.certificateFile("member-1").toFile(),
                                authority.keyFile("member-1").toFile())
                        .build());
    }

    private static NettyTransportConfig.Builder joiner() {
        return network(2, "127.0.0.1:0");
    }

    private void assertJoinFails(NettyTransportConfig.Builder network, String cause) {
        RaftGroup<Long> group = start(network, Membership.of());
        assertThatThrownBy(() -> await(group.join(addresses[0]))).hasMessageContaining(cause);
    }
}
