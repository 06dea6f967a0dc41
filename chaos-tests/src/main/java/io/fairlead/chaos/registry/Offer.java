package io.fairlead.chaos.registry;

import java.util.Set;

/**
 * The addresses that the callers of a service get.
 *
 * @param source the committed state, or a lookup
 * @param time when the state was committed or sampled, or the lookup was sent
 */
record Offer(String source, String service, Set<String> addresses, long time) {
    boolean includes(DeployedProcess process) {
        return process.identity().service().equals(service)
                && addresses.contains(process.identity().address());
    }

    @Override
    public String toString() {
        return source + " offers " + addresses + " for " + service;
    }
}
