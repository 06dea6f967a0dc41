package io.fairlead.server.service.healthcheck;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The filter only compares addresses; nothing here opens a connection. */
class ProbeAddressFilterTest {
    private static final MemberAddresses MEMBERS = new MemberAddresses(
            Set.of(parseIpAddress("192.0.2.2")),
            List.of(
                    new MemberAddresses.Listener(true, Set.of(), Set.of(2380), Set.of(443, 8500), Set.of()),
                    new MemberAddresses.Listener(
                            false,
                            Set.of(parseIpAddress("192.0.2.1")),
                            Set.of(2380),
                            Set.of(443),
                            Set.of(new InetSocketAddress(parseIpAddress("192.0.2.9"), 443)))));

    private static InetAddress parseIpAddress(String literal) {
        return requireNonNull(NetUtil.createInetAddressFromIpAddressString(literal));
    }

    private static Optional<String> rejectionReason(String literal, int port, String... allowed) {
        return ProbeAddressFilter.allowing(List.of(allowed))
                .rejectionReason(new InetSocketAddress(parseIpAddress(literal), port), MEMBERS, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "127.8.8.8",
                "::1",
                "::ffff:127.0.0.1",
                "0.0.0.0",
                "::",
                "169.254.1.1",
                "fe80::1",
                "224.0.0.1",
                "192.0.2.1",
                "192.0.2.9"
            })
    void special_addresses_and_the_ports_of_members_are_blocked(String address) {
        assertThat(rejectionReason(address, 443).orElseThrow()).contains("--registry-check-allow");
    }

    @Test
    void other_addresses_and_listed_networks_are_allowed() {
        assertThat(rejectionReason("10.1.2.3", 2380)).isEmpty();
        assertThat(rejectionReason("fd00::7", 80)).isEmpty();
        assertThat(rejectionReason("192.0.2.9", 80))
                .as("another port of a load balancer")
                .isEmpty();
        assertThat(rejectionReason("127.0.0.1", 80, "10.0.0.0/8", "127.0.0.0/8"))
                .isEmpty();
        assertThat(rejectionReason("::1", 80, "127.0.0.0/8", "::1")).isEmpty();
        assertThat(rejectionReason("192.0.2.1", 80, "192.0.2.0/24")).isEmpty();
    }

    @Test
    void peer_port_is_blocked_even_in_a_listed_network() {
        assertThat(rejectionReason("192.0.2.1", 2380, "192.0.2.0/24").orElseThrow())
                .contains("peer port");
    }

    @Test
    void invalid_cidr_range_is_named_in_the_error() {
        assertThatThrownBy(() -> ProbeAddressFilter.allowing(List.of("127.0.0.0/8", "localhost")))
                .hasMessage("'localhost' is not a CIDR range such as 127.0.0.0/8");
        assertThatThrownBy(() -> ProbeAddressFilter.allowing(List.of("10.0.0.0/99")))
                .hasMessageContaining("10.0.0.0/99");
    }

    @Test
    void other_ports_on_the_hosts_of_members_are_allowed() {
        assertThat(rejectionReason("127.0.0.1", 80)).isEmpty();
        assertThat(rejectionReason("192.0.2.2", 80)).isEmpty();
        assertThat(rejectionReason("192.0.2.1", 8500)).isEmpty();
        assertThat(rejectionReason("192.0.2.2", 8500)).isPresent();
    }

    @Test
    void loopback_address_of_an_unknown_machine_is_not_probed() {
        assertThat(ProbeAddressFilter.allowing(List.of())
                        .rejectionReason(new InetSocketAddress(parseIpAddress("127.0.0.1"), 80), MEMBERS, false)
                        .orElseThrow())
                .contains("different machines");
    }
}
