package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import java.util.function.Consumer;

/** Renews a lease through any member that responds. */
public record LeaseRenewer(ClusterClient client, long lease) {
    /** Renews the lease once. The response has the new TTL, which is not positive if the lease has expired. */
    public LeaseKeepAliveResponse renew() {
        return client.callIdempotent(
                "etcdserverpb.Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                LeaseKeepAliveResponse.parser());
    }

    /** Renews the lease, and retries while the cluster is unavailable. A lease does not expire without a quorum. */
    public LeaseKeepAliveResponse renewWhenAvailable(Consumer<CallException> onFirstFailure) {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return renew();
            } catch (CallException e) {
                if (!e.isUnavailableOrTimedOut()) {
                    throw e;
                }
                if (isFirst) {
                    onFirstFailure.accept(e);
                }
                Sleeps.sleepMillis(intervalMillis(0));
            }
        }
    }

    /**
     * Returns the renewal interval: a third of the TTL, so that the lease survives lost renewals, but at least 300 ms.
     */
    public static long intervalMillis(long ttlSeconds) {
        return Math.max(300, ttlSeconds * 1000 / 3);
    }
}
