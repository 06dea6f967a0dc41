package io.fairlead.client;

import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Marks a service or document of which the client keeps data that the cluster has lost.
 *
 * @param instances the IDs that the cluster does not have; empty for a document
 */
record Retained(Instant since, Set<String> instances) {
    static String describe(Set<Key> keys) {
        return "Fairlead was restored or has lost its data; keeping the last known state until it is published or registered again: "
                + keys.stream().map(Key::toString).sorted().collect(Collectors.joining(", "));
    }
}
