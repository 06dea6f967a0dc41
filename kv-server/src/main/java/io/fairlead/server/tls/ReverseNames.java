package io.fairlead.server.tls;

import java.util.Collections;
import java.util.List;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up all PTR records of an address. Blocks. */
final class ReverseNames {
    private static final Logger LOG = LoggerFactory.getLogger(ReverseNames.class);

    private ReverseNames() {}

    /** Returns the names without the final dot; none if the lookup fails. */
    @SuppressWarnings("BanJNDI") // The DNS provider returns text, and deserializes nothing.
    static List<String> of(byte[] address, String dnsUrl) {
        Properties environment = new Properties();
        environment.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.setProperty(Context.PROVIDER_URL, dnsUrl);
        environment.setProperty("com.sun.jndi.dns.timeout.retries", "2");
        String query = queryName(address);
        try {
            InitialDirContext dns = new InitialDirContext(environment);
            try {
                Attribute records =
                        dns.getAttributes(query, new String[] {"PTR"}).get("PTR");
                return records == null
                        ? List.of()
                        : Collections.list(records.getAll()).stream()
                                .map(name -> name.toString().replaceFirst("\\.$", ""))
                                .toList();
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            LOG.debug("reverse lookup failed: name={} cause={}", query, e.toString());
            return List.of();
        }
    }

    private static String queryName(byte[] address) {
        boolean isV4 = address.length == 4;
        StringBuilder name = new StringBuilder();
        for (int i = address.length - 1; i >= 0; i--) {
            int octet = address[i] & 0xFF;
            name.append(isV4 ? octet + "." : "%x.%x.".formatted(octet & 0xF, octet >> 4));
        }
        return name + (isV4 ? "in-addr.arpa" : "ip6.arpa");
    }
}
