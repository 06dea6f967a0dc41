package io.fairlead.server.adapter.etcd;

import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;

/** Creates the etcd v3 services for one replica. */
public final class EtcdServices {
    private EtcdServices() {}

    /** Whether a method is one of etcd's that a caller without a token cannot use with a large request. */
    public static boolean needsToken(String method) {
        return (method.startsWith("etcdserverpb.")
                        || method.startsWith("v3")
                        || method.startsWith(StoreService.SERVICE))
                && !method.endsWith("/Authenticate");
    }

    /**
     * Registers all services.
     *
     * @param clusterId the cluster ID in response headers
     * @param limits the request limits
     */
    public static void addTo(Rpcs rpcs, Replica replica, Authenticator authenticator, long clusterId, Limits limits) {
        EtcdResponder responder = new EtcdResponder(clusterId, replica);
        KvOperations kv = new KvOperations(replica, responder);
        LeaseOperations leases = new LeaseOperations(replica, responder, limits.minTtlSeconds());
        LockQueue queue = new LockQueue(replica, kv);
        SessionLeases sessions = new SessionLeases(leases);
        new KvService(replica, responder, new StreamedResponses(replica, responder), limits.maxTxnOps()).addTo(rpcs);
        new RangeStreamService(replica, responder).addTo(rpcs);
        WatchService watches = new WatchService(replica, responder, limits.maxMessageBytes());
        watches.addTo(rpcs);
        new LeaseService(replica, responder, leases).addTo(rpcs);
        new LockService(queue, kv, sessions).addTo(rpcs);
        new ElectionService(queue, kv, sessions, new ElectionObservers(replica, queue, responder)).addTo(rpcs);
        new ClusterService(replica, responder, authenticator).addTo(rpcs);
        new MaintenanceService(replica, responder, authenticator).addTo(rpcs);
        new SnapshotService(replica).addTo(rpcs);
        new StoreService(
                        replica,
                        new StoreWrites(replica, leases, limits.maxTxnOps()),
                        watches,
                        new StoreLockWatches(replica))
                .addTo(rpcs);
        new AuthService(replica, responder, authenticator).addTo(rpcs);
    }

    /**
     * Request limits.
     *
     * @param maxTxnOps the maximum number of operations in one transaction
     * @param maxMessageBytes the size at which watch responses are split, for watchers that allow fragments
     * @param minTtlSeconds the minimum lease TTL; shorter TTLs are raised to it
     */
    public record Limits(int maxTxnOps, int maxMessageBytes, long minTtlSeconds) {}
}
