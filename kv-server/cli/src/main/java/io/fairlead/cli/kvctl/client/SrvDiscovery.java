package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Discovers members through the same DNS SRV records as etcdctl.
 *
 * @param domain for example {@code example.org}
 * @param name distinguishes the records of one cluster from those of others; may be empty
 * @param allowsPlaintext whether to include members that are reachable only without TLS
 */
public record SrvDiscovery(String domain, String name, boolean allowsPlaintext) {
    /** The JNDI URL that selects the system's DNS resolver. */
    public static final String SYSTEM = "dns:";

    /**
     * Looks up the URLs of all members, with TLS endpoints first.
     *
     * @param resolver the DNS server: {@code dns://HOST:PORT}, or {@link #SYSTEM}
     */
    public List<String> discoverEndpoints(String resolver) {
        String suffix = name.isEmpty() ? "" : "-" + name;
        List<String> found = new ArrayList<>(lookUpSrvRecords(resolver, "etcd-client-ssl" + suffix, "https"));
        if (allowsPlaintext) {
            found.addAll(lookUpSrvRecords(resolver, "etcd-client" + suffix, "http"));
        }
        if (found.isEmpty()) {
            throw CommandException.badArguments(
                    "DNS SRV discovery found no members in " + domain + "\n  create SRV records for _etcd-client"
                            + suffix
                            + "._tcp." + domain + " or _etcd-client-ssl" + suffix + "._tcp." + domain);
        }
        return found;
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"
    }) // This DNS lookup returns only text, never objects. JNDI requires a Hashtable.
    private List<String> lookUpSrvRecords(String resolver, String service, String scheme) {
        Hashtable<String, String> settings = new Hashtable<>();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, resolver);
        List<String> urls = new ArrayList<>();
        try {
            InitialDirContext dns = new InitialDirContext(settings);
            Attribute records = dns.getAttributes("_" + service + "._tcp." + domain, new String[] {"SRV"})
                    .get("SRV");
            NamingEnumeration<?> all = records == null ? null : records.getAll();
            while (all != null && all.hasMore()) {
                // An SRV record has priority, weight, port and host.
                String[] record = String.valueOf(all.next()).split(" ", -1);
                urls.add(scheme + "://" + record[3].replaceFirst("\\.$", "") + ":" + record[2]);
            }
            dns.close();
        } catch (NamingException e) {
            return List.of(); // This SRV name has no records, but the other scheme's name may.
        }
        return urls;
    }
}
