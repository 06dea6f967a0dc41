package io.fairlead.quickstart;

import java.io.IOException;
import java.net.URI;

/** A client for one of the registry's APIs, as a service instance uses it. */
interface RegistryClient {
    /** Registers or re-registers the instance. */
    void register(int port, int ttlSeconds) throws IOException;

    /** Sends a heartbeat. Returns false if the instance must register again. */
    boolean renew() throws IOException;

    /** Marks the instance as draining, so that it receives no new calls. */
    void drain() throws IOException;

    /** Removes the instance from the registry. */
    void deregister() throws IOException;

    /** Returns the address of an available instance of a service, or throws if there is none. */
    URI resolveInstance(String service) throws IOException;
}
