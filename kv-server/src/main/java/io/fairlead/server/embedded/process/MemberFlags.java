package io.fairlead.server.embedded.process;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The flags that place a member in a cluster. Fairlead and etcd both accept them. */
public final class MemberFlags {
    private final Map<String, String> values = new LinkedHashMap<>();

    /** Creates the flags of a member that advertises the URLs on which it listens. */
    public MemberFlags(String name, Path data, String clientUrl, String peerUrl, String initialCluster) {
        values.put("--name", name);
        values.put("--data-dir", data.toString());
        values.put("--listen-client-urls", clientUrl);
        values.put("--advertise-client-urls", clientUrl);
        values.put("--listen-peer-urls", peerUrl);
        values.put("--initial-advertise-peer-urls", peerUrl);
        values.put("--initial-cluster", initialCluster);
    }

    /** Adds a flag, or replaces its value. */
    public MemberFlags set(String flag, String value) {
        values.put(flag, value);
        return this;
    }

    /** Returns each flag followed by its value. */
    public List<String> toArguments() {
        return values.entrySet().stream()
                .flatMap(flag -> Stream.of(flag.getKey(), flag.getValue()))
                .toList();
    }
}
