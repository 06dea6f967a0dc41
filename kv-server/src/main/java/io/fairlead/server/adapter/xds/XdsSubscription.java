package io.fairlead.server.adapter.xds;

import com.google.protobuf.MessageLite;
import io.fairlead.server.adapter.xds.proto.Xds;
import io.fairlead.server.limits.MemoryBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One client's subscription to one resource type, with the versions sent to it. Rejected resources are not resent,
 * because the client would reject them again. All methods throw a {@code LimitExceededException} past a limit.
 *
 * <p><b>Threads:</b> {@code update} on the connection's thread, {@link #nextResponse} on one thread at a time. They share
 * only the requested names, so a request never waits for a response to be built.
 */
final class XdsSubscription {
    private static final String WILDCARD = "*";

    /** The heap of a requested name and of a sent version, apart from the characters of the name. */
    private static final int ENTRY_BYTES = 160;

    /** Longer versions were not issued by this server. */
    private static final int MAX_VERSION_LENGTH = 36;

    private final String type;
    private final XdsResources.Localities localities;
    private final MemoryBudget budget;
    private final MemoryBudget.Account memory;

    // Guarded by this object.
    private Set<String> names = new HashSet<>();
    /** The names that were subscribed to since the last response. The client does not have their resources. */
    private Set<String> newNames = new HashSet<>();

    private Map<String, String> initialVersions = Map.of();
    private long nameBytes;
    private long reservedForRequests;
    private boolean hasNamedAny;
    private boolean isDelta;
    private boolean hasChanged = true;

    // Used only by nextResponse.
    private Map<String, String> sentVersions = new HashMap<>();
    private Set<String> lastNames = Set.of();
    private long reservedForVersions;
    private long lastGeneration;
    private long nonce;

    /** What the client has requested, as of one point in time. */
    private record Requested(
            Set<String> names,
            Set<String> newNames,
            Map<String, String> initialVersions,
            boolean isWildcard,
            boolean isDelta,
            long releasedBytes) {}

    /** {@code memory} is the account of the stream, which closes it. */
    XdsSubscription(String type, XdsResources.Localities localities, MemoryBudget budget, MemoryBudget.Account memory) {
        this.type = type;
        this.localities = localities;
        this.budget = budget;
        this.memory = memory;
    }

    /** State of the world: every request lists all names, and an acknowledgement repeats the previous list. */
    synchronized void update(Xds.DiscoveryRequest request) {
        checkNames(request.getResourceNamesList());
        Set<String> requested = new HashSet<>(request.getResourceNamesList());
        if (requested.equals(names)) {
            return;
        }
        nameBytes = cost(requested);
        reserveForRequests();
        Set<String> added = new HashSet<>();
        for (String name : requested) {
            if (!names.contains(name) || newNames.contains(name)) {
                added.add(name);
            }
        }
        names = requested;
        newNames = added;
        hasNamedAny = true;
        hasChanged = true;
    }

    synchronized void update(Xds.DeltaDiscoveryRequest request) {
        checkNames(request.getResourceNamesSubscribeList());
        checkNames(request.getResourceNamesUnsubscribeList());
        for (String name : request.getResourceNamesUnsubscribeList()) {
            nameBytes -= names.remove(name) ? cost(name) : 0;
            newNames.remove(name);
            hasNamedAny = true;
            hasChanged = true;
        }
        if (isDelta && !hasNamedAny) {
            subscribe(WILDCARD);
        }
        request.getResourceNamesSubscribeList().forEach(this::subscribe);
        XdsLimits.NAMES.check(names.size());
        if (!isDelta) {
            checkNames(request.getInitialResourceVersionsMap().keySet());
            initialVersions = new HashMap<>(request.getInitialResourceVersionsMap());
            initialVersions.replaceAll((name, version) -> version.length() > MAX_VERSION_LENGTH ? "" : version);
            memory.reserve(cost(initialVersions.keySet()));
        }
        isDelta = true;
        reserveForRequests();
    }

    private void subscribe(String name) {
        nameBytes += names.add(name) ? cost(name) : 0;
        newNames.add(name);
        hasNamedAny = true;
        hasChanged = true;
    }

    private static void checkNames(Collection<String> requested) {
        XdsLimits.NAMES.check(requested.size());
        requested.forEach(name -> XdsLimits.NAME_LENGTH.check(name.length()));
    }

    /** Hash tables keep their size, so memory is released only when {@link #takeRequested} replaces them. */
    private void reserveForRequests() {
        if (nameBytes > reservedForRequests) {
            memory.reserve(nameBytes - reservedForRequests);
            reservedForRequests = nameBytes;
        }
    }

    private static long cost(String name) {
        return ENTRY_BYTES + 2L * name.length();
    }

    private static long cost(Collection<String> names) {
        return names.stream().mapToLong(XdsSubscription::cost).sum();
    }

    private synchronized Optional<Requested> takeRequested(boolean hasRegistryChanged) {
        if (!hasChanged && !hasRegistryChanged) {
            return Optional.empty();
        }
        long released = Math.max(0, reservedForRequests - nameBytes);
        Requested requested = new Requested(
                hasChanged ? names : lastNames,
                newNames,
                initialVersions,
                !hasNamedAny || names.contains(WILDCARD),
                isDelta,
                released + cost(initialVersions.keySet()));
        if (hasChanged) {
            names = new HashSet<>(names);
        }
        newNames = new HashSet<>();
        initialVersions = Map.of();
        reservedForRequests -= released;
        hasChanged = false;
        return Optional.of(requested);
    }

    /** Returns the next response, if the client is not up to date, and records it as sent. */
    Optional<MessageLite> nextResponse(XdsResources resources, boolean havePermissionsChanged) {
        boolean hasRegistryChanged = havePermissionsChanged || resources.generation() != lastGeneration;
        lastGeneration = resources.generation();
        return takeRequested(hasRegistryChanged).flatMap(requested -> nextResponse(resources, requested));
    }

    private Optional<MessageLite> nextResponse(XdsResources resources, Requested requested) {
        Map<String, String> before = versionsOfClient(requested);
        Set<String> wantedNames = new TreeSet<>(requested.names);
        wantedNames.remove(WILDCARD);
        if (requested.isWildcard) {
            wantedNames.addAll(resources.wildcardNames(type));
        }
        long versionBytes = cost(wantedNames);
        memory.release(requested.releasedBytes + Math.max(0, reservedForVersions - versionBytes));
        if (versionBytes > reservedForVersions) {
            memory.reserve(versionBytes - reservedForVersions);
        }
        reservedForVersions = versionBytes;

        // In the state of the world, a listener or cluster that is left out is deleted; endpoints that are left out
        // stay.
        boolean sendsAll = !requested.isDelta && !type.equals(XdsResources.ENDPOINTS);
        List<Xds.Resource> toSend = new ArrayList<>();
        long responseBytes = 0;
        sentVersions = new HashMap<>();
        for (String name : wantedNames) {
            Xds.Resource resource = resources.get(type, name, localities);
            sentVersions.put(name, resource.getVersion());
            if (sendsAll || !resource.getVersion().equals(before.get(name))) {
                toSend.add(resource);
                responseBytes += resource.getSerializedSize();
                budget.checkResponseSize(responseBytes);
            }
        }
        if (nonce > 0 && sentVersions.equals(before)) {
            return Optional.empty();
        }
        String version = Long.toString(resources.snapshot().revision());
        if (requested.isDelta) {
            before.keySet().removeAll(sentVersions.keySet());
            return Optional.of(Xds.DeltaDiscoveryResponse.newBuilder()
                    .setTypeUrl(type)
                    .setSystemVersionInfo(version)
                    .setNonce(Long.toString(++nonce))
                    .addAllResources(toSend)
                    .addAllRemovedResources(before.keySet())
                    .build());
        }
        return Optional.of(Xds.DiscoveryResponse.newBuilder()
                .setTypeUrl(type)
                .setVersionInfo(version)
                .setNonce(Long.toString(++nonce))
                .addAllResources(toSend.stream().map(Xds.Resource::getResource).toList())
                .build());
    }

    /** The versions that the client still has. It drops a resource when it unsubscribes, even under a wildcard. */
    private Map<String, String> versionsOfClient(Requested requested) {
        Map<String, String> versions = sentVersions;
        requested.newNames.forEach(versions::remove);
        if (!requested.isWildcard) {
            versions.keySet().retainAll(requested.names);
        } else if (requested.isDelta) {
            lastNames.stream().filter(name -> !requested.names.contains(name)).forEach(versions::remove);
        }
        versions.putAll(requested.initialVersions);
        lastNames = requested.names;
        return versions;
    }
}
