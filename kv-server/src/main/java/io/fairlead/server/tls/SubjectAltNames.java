package io.fairlead.server.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Reads and matches a certificate's subject alternative names. The common name is not used for host matching. */
public final class SubjectAltNames {
    private static final int DNS_NAME = 2;
    private static final int ADDRESS = 7;

    private SubjectAltNames() {}

    /** All names and addresses. */
    static List<String> of(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>();
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            for (List<?> name : names == null ? List.<List<?>>of() : names) {
                if (name.get(0) instanceof Integer kind && (kind == DNS_NAME || kind == ADDRESS)) {
                    hosts.add(String.valueOf(name.get(1)));
                }
            }
        } catch (CertificateParsingException e) {
            return List.of(); // Unparsable names match no host.
        }
        return hosts;
    }

    /** Whether a certificate is for a host, which is a name or an address. */
    public static boolean coversHost(X509Certificate certificate, String host) {
        return of(certificate).stream().anyMatch(name -> matches(name, host));
    }

    /** Matches as Go and browsers do: a wildcard covers the whole first label of a name, and never an IP address. */
    static boolean matches(String name, String host) {
        byte[] address = parseIpAddress(host);
        if (address != null) {
            return Arrays.equals(address, parseIpAddress(name));
        }
        String wanted = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        String known = name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        int dot = wanted.indexOf('.');
        return known.equals(wanted)
                || (known.startsWith("*.") && dot > 0 && known.substring(1).equals(wanted.substring(dot)));
    }

    static byte @org.jspecify.annotations.Nullable [] parseIpAddress(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host);
    }

    /** Describes a certificate for a log line. Control characters are replaced, since it may be untrusted. */
    static String describe(X509Certificate certificate) {
        List<String> hosts = of(certificate);
        String text = "'" + certificate.getSubjectX500Principal().getName() + "' for "
                + (hosts.isEmpty() ? "no host" : String.join(", ", hosts));
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
