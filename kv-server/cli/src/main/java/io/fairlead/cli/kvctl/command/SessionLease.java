package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.LeaseRenewer;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lease that ties keys to the lifetime of this process. It is renewed in the background and revoked when the process
 * shuts down.
 */
final class SessionLease implements AutoCloseable {
    private final CommandContext session;
    private final LeaseRenewer renewal;
    private final long ttlSeconds;
    private final CountDownLatch lost = new CountDownLatch(1);
    private final AtomicBoolean isRevoked = new AtomicBoolean();
    private final CountDownLatch revoked = new CountDownLatch(1);

    private SessionLease(CommandContext session, LeaseGrantResponse granted) {
        this.session = session;
        this.renewal = new LeaseRenewer(session.client(), granted.getID());
        this.ttlSeconds = granted.getTTL();
    }

    /** Grants a lease and starts renewing it in the background. */
    static SessionLease grant(CommandContext session, long ttlSeconds) {
        SessionLease lease = new SessionLease(
                session,
                session.client()
                        .callAtMostOnce(
                                "etcdserverpb.Lease/LeaseGrant",
                                LeaseGrantRequest.newBuilder()
                                        .setTTL(ttlSeconds)
                                        .build(),
                                LeaseGrantResponse.parser()));
        Thread renewing = new Thread(lease::renewUntilLost, "lease");
        renewing.setDaemon(true);
        renewing.start();
        Runtime.getRuntime().addShutdownHook(new Thread(lease::onShutdown, "revoke-lease"));
        return lease;
    }

    long id() {
        return renewal.lease();
    }

    private void renewUntilLost() {
        long lostNanos = System.nanoTime() + ttlSeconds * 1_000_000_000;
        while (System.nanoTime() < lostNanos) {
            try {
                if (revoked.await(LeaseRenewer.intervalMillis(ttlSeconds), TimeUnit.MILLISECONDS)) {
                    return;
                }
                long startedAt = System.nanoTime();
                long ttl = renewal.renew().getTTL();
                if (ttl <= 0) {
                    break;
                }
                lostNanos = startedAt + ttl * 1_000_000_000;
            } catch (CallException e) {
                // Keep trying, because another member may respond before the lease expires.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        lost.countDown();
    }

    /** Blocks until the lease has expired or another client has revoked it. */
    void awaitLeaseLoss() {
        try {
            lost.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Revokes the lease on shutdown, so that the next waiter need not wait for its expiry. Exits with status 0, because
     * a signal is the normal way to end the command.
     */
    private void onShutdown() {
        if (!isRevoked.get()) {
            close();
            session.terminal().flush();
            Runtime.getRuntime().halt(0);
        }
    }

    @Override
    public void close() {
        if (isRevoked.compareAndSet(false, true)) {
            revoked.countDown();
            try {
                LeaseRevokeResponse unused = session.client()
                        .callAtMostOnce(
                                "etcdserverpb.Lease/LeaseRevoke",
                                LeaseRevokeRequest.newBuilder().setID(id()).build(),
                                LeaseRevokeResponse.parser());
            } catch (CommandException e) {
                // If the revocation fails, the lease expires after its TTL.
            }
        }
    }
}
