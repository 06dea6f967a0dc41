package io.fairlead.server.settings;

import io.fairlead.server.ClusterMember;
import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.tls.Encryption;
import io.fairlead.server.tls.TlsRules;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that URL schemes match the TLS options: {@code https://} requires a certificate, and TLS options require
 * {@code https://}.
 */
final class UrlSchemeValidator {
    private static final Logger LOG = LoggerFactory.getLogger(UrlSchemeValidator.class);

    private UrlSchemeValidator() {}

    /** Checks the client and metrics URLs. */
    static void checkClients(
            List<HostPortUrl> clients,
            List<HostPortUrl> metrics,
            Encryption encryption,
            boolean hasTlsOnlyPorts,
            List<String> problems) {
        TlsRules rules = encryption.clients();
        List<HostPortUrl> all =
                Stream.concat(clients.stream(), metrics.stream()).toList();
        List<HostPortUrl> secure = all.stream().filter(HostPortUrl::isSecure).toList();
        List<HostPortUrl> plain =
                clients.stream().filter(endpoint -> !endpoint.isSecure()).toList();
        if (!secure.isEmpty() && !rules.canEncrypt()) {
            problems.add("the client URL " + secure.get(0).toHostPort().url()
                    + " needs a certificate: set --cert-file and --key-file, or generate a self-signed one"
                    + " with --auto-tls");
            if (metrics.stream().anyMatch(HostPortUrl::isSecure)) {
                problems.add("client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
            }
        }
        // Only a client port can serve both schemes.
        metrics.stream()
                .filter(url -> url.port() != 0 && !clients.contains(url))
                .filter(url -> all.contains(new HostPortUrl(url.host(), url.port(), !url.isSecure())))
                .findFirst()
                .ifPresent(url -> problems.add(url + " is listed with both http:// and https://: use one scheme per"
                        + " port in --listen-metrics-urls"));
        if (secure.isEmpty() && !hasTlsOnlyPorts && isTlsConfigured(rules)) {
            LOG.warn("client TLS options have no effect: --listen-client-urls has no https:// URL");
        } else if (!plain.isEmpty() && rules.requiresClientCertificates()) {
            LOG.warn(
                    "client certificates are not checked on a URL without TLS: {} accepts clients"
                            + " without a certificate",
                    plain.get(0).toHostPort().url());
        }
        plain.stream()
                .filter(endpoint -> !endpoint.isUnixSocket() && !isLoopback(endpoint.host()))
                .findFirst()
                .ifPresent(endpoint -> LOG.warn(
                        "client traffic is not encrypted: it can be read and modified on the network at"
                                + " http://{}; use an https:// URL with --cert-file and --key-file",
                        endpoint));
    }

    private static boolean isTlsConfigured(TlsRules rules) {
        return rules.canEncrypt() || rules.requiresClientCertificates();
    }

    /** Whether the host is a loopback address. */
    private static boolean isLoopback(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        try {
            return address == null
                    ? host.equals("localhost")
                    : InetAddress.getByAddress(address).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IP address length: " + host, e);
        }
    }

    /** Checks the peer URLs: either all members use TLS, or none does. */
    static void checkPeers(List<HostPortUrl> addresses, Encryption encryption, List<String> problems) {
        TlsRules rules = encryption.peers();
        HostPort listening = addresses.get(0).toHostPort();
        if (addresses.stream().anyMatch(address -> address.isSecure() != listening.isSecure())) {
            problems.add(
                    "--listen-peer-urls has URLs with and without TLS: use https:// for all peer URLs or for none");
        }
        if (listening.isSecure() && !rules.canEncrypt()) {
            problems.add("the peer URL " + listening.url()
                    + " needs a certificate: set --peer-cert-file and --peer-key-file, or generate a"
                    + " self-signed one with --peer-auto-tls");
        } else if (!listening.isSecure() && isTlsConfigured(rules)) {
            LOG.warn("peer TLS options have no effect: --listen-peer-urls is not an https:// URL");
        }
    }

    /** Checks that the initial members use TLS if this member does, and only then. */
    static void checkMembers(HostPort listening, List<ClusterMember> members, List<String> problems) {
        members.stream()
                .flatMap(member -> member.peerUrls().stream())
                .filter(url -> HostPort.parse(url).isSecure() != listening.isSecure())
                .findFirst()
                .ifPresent(url -> problems.add("--listen-peer-urls is " + listening.url()
                        + ", but a member has the peer URL " + url + ": use https:// for all peer URLs or for none"));
    }
}
