package io.fairlead.server.service.configcenter;

import io.fairlead.server.replica.Caller;
import java.util.Set;

/**
 * The identity of a client, as matched against gray release rules.
 *
 * @param name a stable name that distinguishes it from other clients
 * @param address its IP address
 * @param labels the labels that it reports
 */
public record ConfigClient(String name, String address, Set<String> labels) {
    /** Creates a client from its reported name and labels. The name defaults to its address. */
    public static ConfigClient of(Caller caller, String name, Set<String> labels) {
        ConfigLimits.CLIENT_LABELS.check(labels.size());
        String address = stripPort(caller.address());
        return new ConfigClient(name.isEmpty() ? address : name, address, Set.copyOf(labels));
    }

    /** {@return an estimate of the heap that this identity uses} */
    public long heapBytes() {
        return 128
                + 2L * name.length()
                + labels.stream().mapToLong(label -> 56 + 2L * label.length()).sum();
    }

    /** Removes the port, which differs for each connection. */
    static String stripPort(String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
