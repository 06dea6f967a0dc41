package io.fairlead.server.service.healthcheck;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the members' addresses for a few seconds. <b>Threads:</b> any; guarded by this object. */
final class MemberAddressCache {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<CompletableFuture<MemberAddresses>> source;
    private @Nullable CompletableFuture<MemberAddresses> latest;
    private @Nullable CompletableFuture<MemberAddresses> known;
    private long requestedNanos;

    MemberAddressCache(Supplier<CompletableFuture<MemberAddresses>> source) {
        this.source = source;
    }

    /** The previous addresses are used while they are resolved again, unless they are old. */
    synchronized CompletableFuture<MemberAddresses> get() {
        long now = System.nanoTime();
        if (latest == null
                || latest.isCompletedExceptionally()
                || (latest.isDone() && now - requestedNanos > REFRESH_NANOS)) {
            known = now - requestedNanos > STALE_NANOS ? null : latest;
            requestedNanos = now;
            latest = source.get();
        }
        return known == null || latest.isDone() ? latest : known;
    }
}
