package io.fairlead.server.replica;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The protocols of clients. Each can have its own role for anonymous callers. */
public enum Protocol {
    /** The native HTTP API, which the console and kvctl use. */
    HTTP("http"),
    /** The etcd v3 API, over gRPC, gRPC-Web or the JSON gateway, and its additions for {@code fairlead-store}. */
    ETCD("etcd", "etcdserverpb.", "v3lockpb.", "v3electionpb.", "fairlead.store."),
    ETCD_V2("etcd-v2"),
    EUREKA("eureka"),
    CONSUL("consul"),
    NACOS("nacos", "Request/", "BiRequestStream/"),
    ZOOKEEPER("zookeeper", "zookeeper"),
    SPRING_CONFIG("spring-config"),
    DNS("dns", "dns"),
    XDS("xds", "envoy.");

    private static final List<Protocol> ALL = List.of(values());

    private final String label;
    private final String anonymousUser;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> callPrefixes;

    Protocol(String label, String... callPrefixes) {
        this.label = label;
        this.anonymousUser = "anonymous:" + label;
        this.callPrefixes = List.of(callPrefixes);
    }

    /** {@return the name in the API and in kvctl} */
    public String label() {
        return label;
    }

    /** {@return the name of the user that stands for this protocol's callers without credentials} */
    public String anonymousUser() {
        return anonymousUser;
    }

    /** {@return the protocol with a {@link #label}} */
    public static Optional<Protocol> labeled(String label) {
        return Arrays.stream(values()).filter(one -> one.label.equals(label)).findFirst();
    }

    /** Returns the protocol of a {@link Caller#call}; null if it has none. HTTP routes state their protocol instead. */
    public static @Nullable Protocol ofCall(String call) {
        for (Protocol protocol : ALL) {
            for (String prefix : protocol.callPrefixes) {
                if (call.startsWith(prefix)) {
                    return protocol;
                }
            }
        }
        return null;
    }
}
