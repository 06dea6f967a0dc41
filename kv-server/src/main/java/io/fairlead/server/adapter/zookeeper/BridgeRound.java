package io.fairlead.server.adapter.zookeeper;

import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.List;
import java.util.Set;

/**
 * The input of one round of the {@link RegistryBridge}.
 *
 * @param term the leader's term
 * @param tree the current tree, which may change during the round
 * @param nodes the znodes at the places of instances, without the companions
 * @param chroots the chroots that are synchronized
 */
record BridgeRound(
        long term, RegistrySnapshot registry, DataTree tree, List<ServiceNodeState> nodes, Set<Chroot> chroots) {}
