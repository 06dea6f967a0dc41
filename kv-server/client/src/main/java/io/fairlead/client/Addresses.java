package io.fairlead.client;

import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of the members, in the order in which they are tried. The JDK's HTTP client uses only the first address
 * of a name, so the others are added when that one fails.
 *
 * <p><b>Threads:</b> any.
 */
final class Addresses {
    private final List<Address> order = new ArrayList<>();

    /** @param url the configured {@code endpoint}, or the same with an IP address in place of its name */
    record Address(String endpoint, String url) {
        boolean isResolved() {
            return !url.equals(endpoint);
        }

        String host() {
            return Endpoints.hostOf(endpoint);
        }

        /** The JDK's HTTP client needs an IP address in place of a name with an underscore. */
        Address usable() throws UnknownHostException {
            return isResolved() || !host().contains("_") ? this : at(InetAddress.getByName(host()));
        }

        private Address at(InetAddress address) {
            String ip = address.getHostAddress();
            return new Address(
                    endpoint, endpoint.replace("://" + host(), "://" + (ip.contains(":") ? "[" + ip + "]" : ip)));
        }
    }

    Addresses(List<String> endpoints) {
        endpoints.forEach(url -> order.add(new Address(url, url)));
        Collections.shuffle(order); // spreads a fleet over the members
    }

    /** Returns null if all were tried. A single one gets two attempts: its idle connection may be closed, or it is a proxy. */
    synchronized @Nullable Address next(List<Address> tried) {
        return order.stream()
                .filter(one -> !tried.contains(one))
                .findFirst()
                .orElse(tried.size() == 1 ? tried.get(0) : null);
    }

    /** Moves an address to the end, and looks its name up again. */
    void onFailure(Address failed) {
        List<Address> current = resolve(failed);
        synchronized (this) {
            if (!current.isEmpty()) {
                order.removeIf(one -> one.endpoint.equals(failed.endpoint) && !current.contains(one));
            }
            order.addAll(current.stream().filter(one -> !order.contains(one)).toList());
            if (order.remove(failed)) {
                order.add(failed);
            }
        }
    }

    private static List<Address> resolve(Address address) {
        String endpoint = address.endpoint;
        List<Address> found = new ArrayList<>(List.of(new Address(endpoint, endpoint)));
        try {
            InetAddress[] all = InetAddress.getAllByName(address.host());
            for (int i = 1; i < all.length; i++) {
                String url = address.at(all[i]).url();
                ProxySelector proxies = ProxySelector.getDefault();
                // Credentials must not reach a proxy from which the name is exempt.
                if (proxies == null || proxies.select(URI.create(url)).equals(proxies.select(URI.create(endpoint)))) {
                    found.add(new Address(endpoint, url));
                }
            }
        } catch (UnknownHostException e) {
            return List.of(); // The known addresses may still work.
        }
        Collections.shuffle(found);
        return found;
    }
}
