package io.fairlead.server.service.registry;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The terms by which the catalog finds instances in a snapshot. Only their hashes are kept, so callers must verify
 * what they find. Ids are indexed with a host, because thousands of hosts can use the same id, and one host can have
 * thousands of ids. All namespaces share the terms, as they share the nodes.
 *
 * <p>Most instances have no link to a node, and only two terms: their host, and their id within {@link
 * #ANY_HOST}. The second also finds them within their host, and by their default check id.
 */
public final class CatalogTerms {
    /** The host of the instances that have no node, and answer to their ids from any host. */
    public static final String ANY_HOST = "";

    private CatalogTerms() {}

    /** The instances of a host, which is a node's name or an agent's address. */
    public static int all(String host) {
        return hash(1, host, "");
    }

    /** The instances of a host with a service id. */
    public static int service(String host, String serviceId) {
        return hash(2, host, serviceId);
    }

    /** The instances of a host with a check id. */
    public static int check(String host, String checkId) {
        return hash(3, host, checkId);
    }

    /** Whether an instance is found by {@link #check} with this id. */
    public static boolean hasCheck(Instance instance, String checkId) {
        return !CatalogChecks.isImplicitId(instance, checkId)
                && CatalogChecks.ids(instance).contains(checkId);
    }

    /** The service id within a default check id; null for any other check id. */
    public static @Nullable String serviceIdIn(String checkId) {
        String prefix = CatalogChecks.DEFAULT_ID_PREFIX;
        return checkId.startsWith(prefix) ? checkId.substring(prefix.length()) : null;
    }

    /** The instances that have an address of their own. */
    public static int host(String address) {
        return hash(0, address, "");
    }

    /** The factor keeps "host1" with "web2" apart from "host2" with "web1". */
    private static int hash(int kind, String host, String id) {
        return (Node.folded(host).hashCode() * 0x9E37_79B1 + id.hashCode()) * 5 + kind;
    }

    /** The distinct terms of an instance. */
    static int[] of(RegisteredInstance registered) {
        Instance instance = registered.instance();

        String node = instance.nodeName();
        if (instance.node() == null
                && CatalogChecks.hasOnlyDefaultId(instance)
                && instance.host().equals(node)) {
            return distinct(all(node), service(ANY_HOST, instance.id()));
        }
        NodeLink link = instance.node();
        if (link != null && !link.byAgent() && CatalogChecks.hasNone(instance)) {
            return distinct(
                    all(node),
                    service(node, instance.serviceId()),
                    link.inheritsAddress() || instance.host().equals(node) ? all(node) : host(instance.host()));
        }
        Set<Integer> terms = new LinkedHashSet<>();
        if (instance.node() == null) {
            Collections.addAll(terms, all(node), service(ANY_HOST, instance.id()));
        } else {
            hostsOf(instance)
                    .forEach(host -> Collections.addAll(terms, all(host), service(host, instance.serviceId())));
        }
        for (String id : CatalogChecks.ids(instance)) {
            if (!CatalogChecks.isImplicitId(instance, id)) {
                hostsOf(instance).forEach(host -> terms.add(check(host, id)));
            }
        }
        if (!instance.host().equals(instance.nodeName())
                && (instance.node() == null || !instance.node().inheritsAddress())) {
            terms.add(host(instance.host()));
        }
        int[] distinct = new int[terms.size()];
        int count = 0;
        for (int term : terms) {
            distinct[count++] = term;
        }
        return distinct;
    }

    private static int[] distinct(int... terms) {
        int count = 0;
        for (int term : terms) {
            int earlier = 0;
            while (earlier < count && terms[earlier] != term) {
                earlier++;
            }
            if (earlier == count) {
                terms[count++] = term;
            }
        }
        return count == terms.length ? terms : Arrays.copyOf(terms, count);
    }

    /** The hosts within which an instance is found. */
    public static Stream<String> hostsOf(Instance instance) {
        NodeLink node = instance.node();
        if (node == null) {
            return Stream.of(instance.nodeName(), ANY_HOST);
        }
        return node.byAgent() ? Stream.of(node.name(), node.address()) : Stream.of(node.name());
    }
}
