package io.fairlead.server.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * Checks that a connection comes from a host named in its certificate. Names are resolved, as etcd does for peers. A
 * certificate that names no host is accepted from any address.
 *
 * <p><b>Threads:</b> any that may block on DNS.
 */
final class RemoteAddressVerifier {
    private RemoteAddressVerifier() {}

    static boolean matches(X509Certificate certificate, String address) {
        List<String> names = SubjectAltNames.of(certificate);
        return names.isEmpty()
                || names.stream().anyMatch(name -> SubjectAltNames.matches(name, address))
                || names.stream().anyMatch(name -> resolvesTo(name, address))
                || matchesWildcard(names, address, "dns:");
    }

    /** Tries every reverse name: a Kubernetes pod has one for each Service. {@code dns:} is the system's DNS server. */
    static boolean matchesWildcard(List<String> names, String address, String dnsUrl) {
        List<String> suffixes = names.stream()
                .filter(name -> name.startsWith("*."))
                .map(name -> name.substring(1).toLowerCase(Locale.ROOT))
                .toList();
        byte[] bytes = SubjectAltNames.parseIpAddress(address);
        if (suffixes.isEmpty() || bytes == null) {
            return false;
        }
        Predicate<String> isCovered = host -> suffixes.stream().anyMatch(host.toLowerCase(Locale.ROOT)::endsWith);
        try {
            // The system's resolver returns only one name, but it also reads the hosts file.
            return isCovered.test(InetAddress.getByAddress(bytes).getCanonicalHostName())
                    || ReverseNames.of(bytes, dnsUrl).stream().anyMatch(isCovered);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean resolvesTo(String name, String address) {
        try {
            byte[] wanted = SubjectAltNames.parseIpAddress(address);
            if (wanted == null || name.startsWith("*.") || SubjectAltNames.parseIpAddress(name) != null) {
                return false;
            }
            return Arrays.stream(InetAddress.getAllByName(name))
                    .anyMatch(found -> Arrays.equals(found.getAddress(), wanted));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
