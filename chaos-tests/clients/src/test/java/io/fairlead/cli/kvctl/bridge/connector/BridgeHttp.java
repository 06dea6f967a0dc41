package io.fairlead.cli.kvctl.bridge.connector;

import io.fairlead.cli.kvctl.client.ClusterClient;
import java.util.function.Function;

/** Gives tests the bridge's HTTP client. */
public final class BridgeHttp {
    private BridgeHttp() {}

    public static Function<String, String> open(ClusterClient.Config config) {
        HttpPeer peer = HttpPeer.withCredentials(config);
        return path -> peer.get(path).checked().body().toStringUtf8();
    }
}
