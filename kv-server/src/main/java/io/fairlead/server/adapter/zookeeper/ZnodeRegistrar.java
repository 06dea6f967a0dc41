package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.FencingToken;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Registers the instances that the znodes of clients describe. A znode is an instance for as long as its writer may
 * write the service. Its ACL plays no part: Dubbo closes every znode as soon as it has a user name.
 *
 * <p><b>Threads:</b> that of the {@link RegistryBridge}; any for {@link #hasWorkDue}.
 */
final class ZnodeRegistrar {
    /** The number of registrations, and of removals, in one round. */
    static final int MAX_CHANGES = 200;

    /** The time that one round may spend on parsing znodes. */
    private static final long PARSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Replica replica;
    private final Registry registry;
    private final ServiceTree services;
    private final Executor thread;
    private final ZnodeDepartures departures;
    private long parseNanosLeft;
    private volatile boolean hasWorkLeft;
    private volatile long workDueNanos;

    /** The permissions of the nodes' writers, as the last round saw them. */
    private volatile Map<String, Rights> writers = Map.of();

    ZnodeRegistrar(Replica replica, Registry registry, ServiceTree services, Executor thread) {
        this.replica = replica;
        this.registry = registry;
        this.services = services;
        this.thread = thread;
        departures = new ZnodeDepartures(replica, registry, services, this::postponeUntil);
    }

    /** Whether an earlier round has postponed work that is now due, or has used permissions that may have changed. */
    boolean hasWorkDue() {
        return (hasWorkLeft && System.nanoTime() - workDueNanos >= 0)
                || writers.entrySet().stream()
                        .anyMatch(writer -> isOutdated(writer.getValue(), rightsOf(writer.getKey())));
    }

    /** When an API token expires, the auth revision stays, but the token's permissions no longer have one. */
    private static boolean isOutdated(Rights used, Rights current) {
        return used.revision() != current.revision() || used.isRoot() != current.isRoot();
    }

    /** A node without a writer was stored by an earlier release, or without authentication. */
    private static Caller ownerOf(String writer) {
        return writer.isEmpty() ? Caller.SERVER : Owner.ofUser(writer, RegistryBridge.LOG_NAME);
    }

    private Rights rightsOf(String writer) {
        return replica.rights(ownerOf(writer));
    }

    private void postponeUntil(long nanos) {
        workDueNanos = hasWorkLeft && workDueNanos - nanos < 0 ? workDueNanos : nanos;
        hasWorkLeft = true;
    }

    /** Parses the nodes of a round, and changes the registry to match them. */
    CompletionStage<?> synchronize(BridgeRound round) {
        hasWorkLeft = false;
        Set<String> rejected = new HashSet<>();
        Map<InstanceKey, ServiceNodeState> wanted = findInstances(round, rejected);
        parseNanosLeft = PARSE_NANOS;
        List<CompletionStage<?>> changes = new ArrayList<>();
        wanted.forEach((key, state) -> {
            RegisteredInstance existing = round.registry().find(key);
            if (existing != null && ServiceNodeCodec.pathOf(existing.instance()) == null) {
                logOnce(state, "an instance with this ID has registered through another protocol");
            } else if (changes.size() < MAX_CHANGES && mayDiffer(state, existing) && isDue(state) && hasParseTime()) {
                Instance instance = parse(state).orElseThrow();
                if (existing != null
                        && comparedFields(instance)
                                .equals(comparedFields(existing.instance().withoutOverrides()))) {
                    state.matchedRevision = existing.revision();
                } else {
                    changes.add(register(state, FencingToken.of(existing, round.term()), instance));
                }
            }
        });
        changes.addAll(departures.handle(round, wanted.keySet(), rejected));
        return CompletableFuture.allOf(
                changes.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns the node of each instance, and adds the paths of the other examined nodes to {@code rejected}. Of several
     * nodes for one instance the newest is used, because a restarted Dubbo provider has another path than before.
     */
    private Map<InstanceKey, ServiceNodeState> findInstances(BridgeRound round, Set<String> rejected) {
        parseNanosLeft = PARSE_NANOS;
        Map<InstanceKey, ServiceNodeState> wanted = new HashMap<>();
        Map<String, Rights> used = new HashMap<>();
        for (ServiceNodeState state : round.nodes()) {
            if (!state.node.getOfRegistry() && !state.isParsed) {
                if (!hasParseTime()) {
                    continue;
                }
                state.key = parse(state).map(Instance::key).orElse(null);
                state.isParsed = true;
            }
            InstanceKey key = state.key;
            String writer = state.node.getWriter();
            if (key == null) {
                rejected.add(state.path);
            } else if (!round.chroots().contains(state.chroot)) {
                rejected.add(state.path);
                logOnce(state, "its chroot has no entry in " + Chroot.MARKERS);
            } else if (!new ZnodeRights(used.computeIfAbsent(writer, this::rightsOf), services)
                    .mayPublish(state.path, key)) {
                rejected.add(state.path);
                logOnce(state, "its writer '" + writer + "' may not write the service '" + key.service() + "'");
            } else {
                wanted.merge(key, state, (one, other) -> one.node.getCzxid() > other.node.getCzxid() ? one : other);
            }
        }
        writers = used;
        return wanted;
    }

    private static void logOnce(ServiceNodeState state, String cause) {
        state.isLogged = state.isLogged || RefusalLog.logUnregistered(state.path, cause);
    }

    private boolean hasParseTime() {
        if (parseNanosLeft <= 0) {
            postponeUntil(System.nanoTime());
        }
        return parseNanosLeft > 0;
    }

    private Optional<Instance> parse(ServiceNodeState state) {
        long start = System.nanoTime();
        try {
            return Optional.of(services.toInstance(state.path, state.node));
        } catch (LimitExceededException | IllegalArgumentException e) {
            logOnce(state, String.valueOf(e.getMessage()));
            return Optional.empty();
        } finally {
            parseNanosLeft -= System.nanoTime() - start;
        }
    }

    private static boolean mayDiffer(ServiceNodeState state, @Nullable RegisteredInstance existing) {
        return existing == null || existing.revision() != state.matchedRevision;
    }

    private boolean isDue(ServiceNodeState state) {
        boolean isDue = state.retryDelayNanos == 0 || System.nanoTime() - state.retryAtNanos >= 0;
        if (!isDue) {
            postponeUntil(state.retryAtNanos);
        }
        return isDue;
    }

    /** An instance that the registry rejects is retried less and less often, so that it does not hold up the others. */
    private CompletionStage<?> register(ServiceNodeState state, FencingToken token, Instance instance) {
        String writer = state.node.getWriter();
        // The store does not know that a permission on the znodes of one service counts as one on the service.
        Caller caller = new ZnodeRights(rightsOf(writer), services).mayPublishOnlyByPath(state.path, instance.key())
                ? Caller.SERVER
                : ownerOf(writer);
        return CompletableFuture.completedFuture(instance)
                .thenCompose(same -> registry.register(caller, token, same))
                .handleAsync(
                        (any, failure) -> {
                            if (failure == null) {
                                state.retryDelayNanos = 0;
                                return true;
                            }
                            Throwable cause = Failures.unwrap(failure);
                            if (cause instanceof LimitExceededException
                                    || cause instanceof RefusedException
                                    || state.retryDelayNanos == LAST_RETRY_NANOS) {
                                logOnce(state, String.valueOf(cause.getMessage()));
                            }
                            state.retryDelayNanos =
                                    Math.min(LAST_RETRY_NANOS, Math.max(FIRST_RETRY_NANOS, 2 * state.retryDelayNanos));
                            state.retryAtNanos = System.nanoTime() + state.retryDelayNanos;
                            postponeUntil(state.retryAtNanos);
                            return false;
                        },
                        thread);
    }

    private static List<Object> comparedFields(Instance instance) {
        return Arrays.asList(
                ServiceNodeCodec.pathOf(instance),
                instance.host(),
                instance.port(),
                instance.securePort(),
                instance.status(),
                instance.metadata(),
                instance.isSilent());
    }
}
