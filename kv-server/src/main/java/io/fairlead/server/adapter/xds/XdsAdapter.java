package io.fairlead.server.adapter.xds;

import io.fairlead.kv.auth.Rights;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.xds.proto.Xds;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The xDS protocol adapter. Serves aggregated and single-type streams, both state of the world and delta. */
public final class XdsAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(XdsAdapter.class);
    private static final long TICK_NANOS = 100_000_000;

    /** How often the permissions of idle streams are checked. They are also checked before every response. */
    private static final int PERMISSION_CHECK_TICKS = 5;

    private static final int STREAM_BYTES = 2048;
    private static final long NACK_LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The types in the order in which they are sent, so that a listener follows the cluster that it refers to. */
    private static final List<String> TYPES =
            List.of(XdsResources.CLUSTER, XdsResources.ENDPOINTS, XdsResources.LISTENER);

    private final Registry registry;
    private final Replica replica;
    private final Worker worker;
    private final Set<ClientStream<?>> clients = new HashSet<>();
    private final MemoryBudget budget;
    private final BudgetedCache<List<String>, XdsResources.Cached> cache;
    private final AtomicLong nextNackLogNanos = new AtomicLong(System.nanoTime());
    private CompletableFuture<Void> lastTask = CompletableFuture.completedFuture(null);
    private @Nullable XdsResources resources;
    private long generation;
    private boolean isTicking;

    private long ticks;

    /** Creates the adapter for a registry. {@code worker} is only its timer. */
    public XdsAdapter(Replica replica, Registry registry, Worker worker) {
        this.registry = registry;
        this.replica = replica;
        this.worker = worker;
        this.budget = replica.memory();
        cache = new BudgetedCache<>(budget);
    }

    /** Adds the RPCs. */
    public void addTo(Rpcs rpcs) {
        add(rpcs, "discovery.v3.AggregatedDiscoveryService", "AggregatedResources", "");
        add(rpcs, "cluster.v3.ClusterDiscoveryService", "Clusters", XdsResources.CLUSTER);
        add(rpcs, "endpoint.v3.EndpointDiscoveryService", "Endpoints", XdsResources.ENDPOINTS);
    }

    private void add(Rpcs rpcs, String service, String methodSuffix, String type) {
        rpcs.streaming(
                "envoy.service." + service + "/Stream" + methodSuffix,
                Xds.DiscoveryRequest.getDefaultInstance(),
                Xds.DiscoveryResponse.getDefaultInstance(),
                (caller, responses) -> new ClientStream<Xds.DiscoveryRequest>(caller, responses, type).open());
        rpcs.streaming(
                "envoy.service." + service + "/Delta" + methodSuffix,
                Xds.DeltaDiscoveryRequest.getDefaultInstance(),
                Xds.DeltaDiscoveryResponse.getDefaultInstance(),
                (caller, responses) -> new ClientStream<Xds.DeltaDiscoveryRequest>(caller, responses, type).open());
    }

    /** Runs tasks in order. Each is queued by itself, so that other responses are rendered between them. */
    private synchronized void execute(Runnable task) {
        lastTask = lastTask.thenRunAsync(task, WorkerPools.RENDER).exceptionally(failure -> {
            LOG.warn("xDS task failed", failure);
            return null;
        });
    }

    /** Polls the registry, which coalesces the changes within one tick. */
    private void tick() {
        isTicking = !clients.isEmpty();
        if (!isTicking || registry.isDropped()) {
            resources = null;
            cache.clear();
        }
        if (!isTicking) {
            return;
        }
        worker.schedule(TICK_NANOS, () -> execute(this::tick));
        if (replica.staleReads().quorum().isLost()) {
            clients.forEach(
                    client -> client.responses.fail(new RpcError(Code.UNAVAILABLE, "this member has no leader")));
            return;
        }
        if (++ticks % PERMISSION_CHECK_TICKS == 0) {
            clients.stream()
                    .filter(client -> client.differsFromLast(replica.rights(client.caller)))
                    .forEach(ClientStream::refresh);
        }
        var unused = registry.snapshot(Caller.SERVER, InstanceKey.all(), Freshness.LOCAL)
                .thenAcceptAsync(
                        snapshot -> {
                            long current = resourcesOf(snapshot).generation();
                            clients.stream()
                                    .filter(client -> client.lastGeneration != current)
                                    .forEach(ClientStream::refresh);
                        },
                        this::execute);
    }

    private XdsResources resourcesOf(RegistrySnapshot snapshot) {
        XdsResources current = resources;
        if (current == null || current.snapshot() != snapshot) {
            current = new XdsResources(snapshot, ++generation, cache);
            resources = current;
        }
        return current;
    }

    private void logRejection(Caller caller, String message) {
        long now = System.nanoTime();
        long next = nextNackLogNanos.get();
        if (now - next >= 0 && nextNackLogNanos.compareAndSet(next, now + NACK_LOG_PAUSE_NANOS)) {
            LOG.warn(
                    "xDS client rejected an update (NACK): client={} cause={}",
                    caller.address(),
                    XdsLimits.NACK_TEXT.isExceededBy(message.length())
                            ? message.substring(0, XdsLimits.NACK_TEXT.maxInt())
                            : message);
        }
    }

    private final class ClientStream<Q> implements Requests<Q> {
        private final Caller caller;
        private final Responses responses;
        private final String onlyType;
        private final Map<String, XdsSubscription> subscriptions = new ConcurrentHashMap<>();
        private final AtomicBoolean isRefreshing = new AtomicBoolean();
        private final MemoryBudget.Account memory = budget.open(MemoryBudget.Use.SUBSCRIPTIONS);
        private final AtomicReference<@Nullable Runnable> endCount = new AtomicReference<>();
        private volatile boolean hasEnded;

        /** Null until the first request, the only one that has to identify the client. Used on the connection's thread. */
        private XdsResources.@Nullable Localities localities;

        /** 0 until the first read. A stream that is not read must not keep a snapshot alive. */
        private volatile long lastGeneration;

        /** Identifies the permissions that the last response was filtered by. Used only by the adapter's tasks. */
        private long lastAuthRevision;

        private String lastUser = "";
        private boolean wasRoot;

        ClientStream(Caller caller, Responses responses, String onlyType) {
            this.caller = replica.ownerOf(caller);
            this.responses = responses;
            this.onlyType = onlyType;
        }

        /** Checks the permission before any request is read. */
        ClientStream<Q> open() {
            var unused = registry.list(caller, InstanceKey.all(), Freshness.LOCAL)
                    .whenComplete((any, failure) -> {
                        if (failure != null && Failures.unwrap(failure) instanceof AuthException denied) {
                            fail(denied);
                        }
                    });
            if (!hasEnded && !memory.tryReserve(STREAM_BYTES)) {
                fail(memory.exceeded());
            }
            if (!hasEnded) {
                countAsWatch();
            }
            if (!hasEnded) {
                execute(() -> {
                    clients.add(this);
                    if (!isTicking) {
                        tick();
                    }
                });
            }
            return this;
        }

        private void countAsWatch() {
            try {
                endCount.set(replica.countWatch(caller, InstanceKey.all()));
            } catch (ReplicaException e) {
                fail(e);
            }
        }

        boolean differsFromLast(Rights rights) {
            return rights.revision() != lastAuthRevision
                    || !rights.user().equals(lastUser)
                    || rights.isRoot() != wasRoot;
        }

        /** Runs on the connection's thread, so that requests cannot pile up. */
        @Override
        public void next(Q request) {
            if (hasEnded) {
                return;
            }
            try {
                if (request instanceof Xds.DiscoveryRequest stateOfTheWorld) {
                    update(
                            stateOfTheWorld.getNode(),
                            stateOfTheWorld.getTypeUrl(),
                            stateOfTheWorld.getErrorDetail(),
                            one -> one.update(stateOfTheWorld));
                    if (needsTypeError(stateOfTheWorld.getTypeUrl(), stateOfTheWorld.getResponseNonce())) {
                        responses.send(UnsupportedTypes.respond(stateOfTheWorld));
                    }
                } else if (request instanceof Xds.DeltaDiscoveryRequest delta) {
                    update(delta.getNode(), delta.getTypeUrl(), delta.getErrorDetail(), one -> one.update(delta));
                    if (needsTypeError(delta.getTypeUrl(), delta.getResponseNonce())) {
                        responses.send(UnsupportedTypes.respond(delta));
                    }
                }
                refresh();
            } catch (LimitExceededException e) {
                fail(e);
            }
        }

        /** A request with a nonce acknowledges the error, and a client that does not read gets no further ones. */
        private boolean needsTypeError(String type, String nonce) {
            return onlyType.isEmpty()
                    && !TYPES.contains(type)
                    && nonce.isEmpty()
                    && !XdsLimits.UNREAD.isExceededBy(responses.waitingBytes());
        }

        private void update(
                Xds.Node node, String requestedType, Xds.Rejection rejection, Consumer<XdsSubscription> change) {
            if (localities == null) {
                localities = XdsResources.Localities.forClient(node);
            }
            if (lastGeneration != 0 && !rejection.getMessage().isEmpty()) {
                logRejection(caller, rejection.getMessage());
            }
            String type = onlyType.isEmpty() ? requestedType : onlyType;
            if (TYPES.contains(type)) {
                XdsSubscription existing = subscriptions.get(type);
                XdsSubscription subscription =
                        existing == null ? new XdsSubscription(type, localities, budget, memory) : existing;
                change.accept(subscription);
                subscriptions.put(type, subscription); // Before its first request, it would look like a wildcard.
            }
        }

        /**
         * Reads the registry and sends updates, checking permissions each time. The first read is linearizable, so that
         * it is no older than what another member may have sent.
         */
        void refresh() {
            if (!hasEnded && isRefreshing.compareAndSet(false, true)) {
                var unused = registry.list(
                                caller,
                                InstanceKey.all(),
                                lastGeneration == 0 ? Freshness.LINEARIZABLE : Freshness.LOCAL)
                        .whenCompleteAsync(
                                (snapshot, failure) -> {
                                    isRefreshing.set(false);
                                    if (failure == null) {
                                        sendUpdates(snapshot);
                                    } else {
                                        fail(Failures.unwrap(failure));
                                    }
                                },
                                XdsAdapter.this::execute);
            }
        }

        private void sendUpdates(RegistrySnapshot snapshot) {
            if (hasEnded) {
                return;
            }
            XdsResources now = resourcesOf(snapshot.unfiltered());
            lastGeneration = now.generation();
            if (XdsLimits.UNREAD.isExceededBy(responses.waitingBytes())) {
                isRefreshing.set(true);
                responses.whenDrained(() -> {
                    isRefreshing.set(false);
                    refresh();
                });
                return;
            }
            Rights rights = replica.rights(caller);
            if (rights == Rights.NONE) {
                refresh(); // The owner has ended since the read. Clients must get the error, not empty services.
                return;
            }
            boolean havePermissionsChanged = differsFromLast(rights);
            lastAuthRevision = rights.revision();
            lastUser = rights.user();
            wasRoot = rights.isRoot();
            XdsResources readable = now.readableBy(rights);
            try {
                TYPES.stream()
                        .flatMap(type -> Stream.ofNullable(subscriptions.get(type)))
                        .forEach(one -> one.nextResponse(readable, havePermissionsChanged)
                                .ifPresent(response -> responses.send(response.toByteArray())));
            } catch (LimitExceededException e) {
                fail(e);
            }
        }

        private void fail(Throwable cause) {
            release();
            responses.fail(error(cause));
        }

        private void release() {
            hasEnded = true;
            subscriptions.clear();
            memory.close();
            Runnable end = endCount.getAndSet(null);
            if (end != null) {
                end.run();
            }
        }

        @Override
        public void end() {
            responses.end();
        }

        @Override
        public void closed() {
            release();
            execute(() -> clients.remove(this));
        }
    }

    private static RpcError error(Throwable cause) {
        if (cause instanceof LimitExceededException exceeded) {
            return new RpcError(Code.RESOURCE_EXHAUSTED, exceeded.getMessage());
        }
        if (cause instanceof ReplicaException refused && refused.reason() == ReplicaException.Reason.LIMITED) {
            return new RpcError(Code.RESOURCE_EXHAUSTED, String.valueOf(refused.getMessage()));
        }
        return cause instanceof AuthException denied
                ? new RpcError(
                        Code.of(denied.reason().grpcCode()), denied.reason().message())
                : new RpcError(Code.UNAVAILABLE, String.valueOf(cause.getMessage()));
    }
}
