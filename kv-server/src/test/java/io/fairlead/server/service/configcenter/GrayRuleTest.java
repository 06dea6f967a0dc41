package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrayRuleTest {
    private static final DocumentId ID = new DocumentId("public", "DEFAULT_GROUP", "application.yml");

    private static ConfigClient newConfigClient(String name, String address, String... labels) {
        return new ConfigClient(name, address, Set.of(labels));
    }

    @Test
    void rule_matches_a_client_with_any_of_its_labels() {
        GrayRule rule = new GrayRule(List.of("canary", "blue"), List.of(), 0);
        assertThat(rule.matches(newConfigClient("a", "10.0.0.1", "blue", "zone-a"), ID))
                .isTrue();
        assertThat(rule.matches(newConfigClient("a", "10.0.0.1", "zone-a"), ID)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3,     10.1.2.3,        true",
        "10.1.2.3,     10.1.2.4,        false",
        "10.1.0.0/16,  10.1.255.1,      true",
        "10.1.0.0/15,  10.0.7.1,        true",
        "10.1.0.0/16,  10.2.0.1,        false",
        "0.0.0.0/0,    192.168.1.1,     true",
        "2001:db8::/32, 2001:db8:0:1::5, true",
        "2001:db8::/32, 2001:db9::5,     false",
        "2001:db8::/32, 10.1.2.3,        false",
        "10.1.0.0/16,   somewhere,       false"
    })
    void rule_matches_addresses_in_its_cidr_range(String network, String address, boolean matches) {
        assertThat(new GrayRule(List.of(), List.of(network), 0).matches(newConfigClient("a", address), ID))
                .isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"300.1.1.1", "10.1.0.0/33", "10.1.0.0/x", "localhost", "1.2.3", ".a:b", ""})
    void invalid_address_is_rejected_without_a_dns_lookup(String address) {
        assertThatThrownBy(() -> new GrayRule(List.of(), List.of(address), 0))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'" + address + "' is not an IP address");
    }

    @Test
    void percentage_selects_that_share_of_clients_and_keeps_them_when_raised() {
        GrayRule tenth = new GrayRule(List.of(), List.of(), 10);
        GrayRule half = new GrayRule(List.of(), List.of(), 50);
        List<ConfigClient> clients = IntStream.range(0, 10_000)
                .mapToObj(i -> newConfigClient("orders-" + i, "10.0.0.1"))
                .toList();
        assertThat(clients.stream().filter(client -> tenth.matches(client, ID)).count())
                .isBetween(800L, 1200L);
        assertThat(clients.stream().filter(client -> tenth.matches(client, ID) && !half.matches(client, ID)))
                .isEmpty();
    }

    @Test
    void empty_rule_or_percentage_above_100_is_rejected() {
        assertThatThrownBy(() -> new GrayRule(List.of(), List.of(), 0)).hasMessageContaining("percent=10");
        assertThatThrownBy(() -> new GrayRule(List.of(), List.of(), 101)).hasMessageContaining("not 101");
    }
}
