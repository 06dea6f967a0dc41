package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import java.util.function.Consumer;

/** Renews a lease through any member that responds. */
public record LeaseRenewer(ClusterClient client, long lease) {
    /** Says until when it lasts now; not at all, if it is gone. */
    public LeaseKeepAliveResponse renew() {
        return client.read(
                "etcdserverpb.Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                LeaseKeepAliveResponse.parser());
    }

    /** Retries while the cluster is unavailable, because a lease does not expire without a quorum. */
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

    /** Two may be lost before a lease is. */
    public static long intervalMillis(long ttlSeconds) {
        return Math.max(300, ttlSeconds * 1000 / 3);
    }
}
