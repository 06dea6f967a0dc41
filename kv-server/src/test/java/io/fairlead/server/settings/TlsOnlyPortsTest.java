package io.fairlead.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.Settings;
import org.junit.jupiter.api.Test;

class TlsOnlyPortsTest {
    @Test
    void listed_ports_use_tls_although_the_first_client_url_does_not() {
        ServerConfig config = Settings.parse(
                "--listen-client-urls=http://127.0.0.1:2379,https://127.0.0.1:2378",
                "--auto-tls",
                "--nacos-port=8848",
                "--consul-port=8500",
                "--zookeeper-port=2181",
                "--tls-only-ports=8848,2181");

        assertThat(config.listenClients())
                .filteredOn(HostPortUrl::isSecure)
                .extracting(HostPortUrl::port)
                .containsExactly(2378, 8848, 9848);
        assertThat(config.onClientHosts(2181)).extracting(HostPortUrl::isSecure).containsExactly(true);
        assertThat(config.onClientHosts(8500)).extracting(HostPortUrl::isSecure).containsExactly(false);
    }

    @Test
    void port_that_cannot_be_tls_only_is_rejected() {
        assertThatThrownBy(() -> Settings.parse("--dns-port=8600", "--consul-port=2379", "--tls-only-ports=8600,all"))
                .hasMessageContainingAll("has '8600'", "needs a certificate", "port of the client URL");
    }
}
