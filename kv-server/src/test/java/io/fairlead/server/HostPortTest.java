package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of URLs, and the error messages for invalid ones. */
class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:2379, http://127.0.0.1:2379",
        "http://127.0.0.1:2379/, http://127.0.0.1:2379",
        "HTTP://n1.example:2379, http://n1.example:2379",
        "http://my_etcd_1:2379, http://my_etcd_1:2379",
        "http://[::1]:2379, http://[::1]:2379",
        "http://[fe80::1%25eth0]:2379/, http://[fe80::1%eth0]:2379",
        "http://127.0.0.1:0, http://127.0.0.1:0",
        "unix://localhost:2379, unix://localhost:2379",
        "unixs:/run/a.sock, unixs:///run/a.sock",
    })
    void urls_are_normalized(String input, String url) {
        assertThat(HostPort.parse(input).url()).isEqualTo(url);
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:237900, has the invalid port 237900",
        "http://127.0.0.1, needs a host and a port",
        "127.0.0.1:2379, is not a URL like",
        "http://::1:2379, IPv6 address in brackets",
        "http://127.0.0.1:2379/v3, remove everything before the host and after the port",
        "unix://, needs the path of a file",
        "unix:///run/, needs the path of a file",
    })
    void invalid_url_is_rejected_with_a_specific_message(String input, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostPort.parse(input))
                .withMessageContaining(problem);
    }

    @Test
    void wildcard_address_is_converted_to_a_reachable_address() {
        for (String wildcard : new String[] {"http://0.0.0.0:1", "http://[::]:1", "http://:1"}) {
            HostPort listening = HostPort.parse(wildcard);
            assertThat(listening.isWildcard()).isTrue();
            assertThat(listening.reachable().isWildcard()).isFalse();
            assertThat(listening.reachable().port()).isEqualTo(1);
        }
        assertThat(HostPort.parse("http://[::1]:1").isWildcard()).isFalse();
        assertThat(HostPort.parse("http://10.0.0.0:1").isWildcard()).isFalse();
    }
}
