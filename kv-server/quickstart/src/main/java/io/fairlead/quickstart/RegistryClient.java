package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** A client for one of the registry's APIs, as a service instance uses it. A failed request throws {@code CallException}. */
interface RegistryClient {
    /** Returns a client for the members at the given URLs. It retries for long enough to outlast a leader election. */
    static HttpApiClient connect(List<String> urls) {
        return new HttpApiClient(EtcdClient.config(urls, Duration.ofSeconds(15)));
    }

    /** Sends a heartbeat, and returns false if the response is 404. */
    static boolean sendHeartbeat(HttpApiClient members, String method, String path) {
        try {
            members.send(method, path, null);
            return true;
        } catch (CallException e) {
            // Eureka's 404 has no body, so kvctl's client takes it for an unknown path.
            if (e.isNotFound() || e.isUnsupported()) {
                return false;
            }
            throw e;
        }
    }

    /** Registers or re-registers the instance. */
    void register(int port, int ttlSeconds) throws IOException;

    /** Sends a heartbeat. Returns false if the instance must register again. */
    boolean renew();

    /** Marks the instance as draining, so that it receives no new calls. */
    void drain();

    /** Removes the instance from the registry. */
    void deregister();

    /** Returns the address of an available instance of a service, or throws if there is none. */
    URI resolveInstance(String service) throws IOException;
}
