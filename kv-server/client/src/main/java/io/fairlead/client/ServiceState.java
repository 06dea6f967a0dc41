package io.fairlead.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The instances of one service, ordered by ID.
 *
 * @param available the subset that lookups return, computed once
 */
record ServiceState(List<Instance> all, List<Instance> available) {
    static ServiceState of(Collection<Instance> instances) {
        List<Instance> all =
                instances.stream().sorted(Comparator.comparing(Instance::id)).toList();
        return new ServiceState(all, all.stream().filter(Instance::isAvailable).toList());
    }
}
