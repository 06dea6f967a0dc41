package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Durations;
import io.fairlead.server.replica.Replica.Freshness;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The blocking and consistency parameters of a query.
 *
 * @param index block until the result is newer than this index; 0 to respond immediately
 * @param timeout the maximum time to block
 * @param freshness the required read consistency
 */
record BlockingQueryOptions(long index, Duration timeout, Freshness freshness) {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofSeconds(ConsulLimits.WAIT.max());
    private static final int JITTER_DIVISOR = 16;

    static BlockingQueryOptions of(RequestFields query) {
        boolean stale = query.get("stale") != null;
        if (stale && query.get("consistent") != null) {
            throw new WebException(400, "Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        return new BlockingQueryOptions(index(query), timeout(query), stale ? Freshness.LOCAL : Freshness.LINEARIZABLE);
    }

    private static long index(RequestFields query) {
        Optional<String> text = query.find("index");
        try {
            return text.isEmpty() ? 0 : Math.max(0, Long.parseLong(text.get()));
        } catch (NumberFormatException e) {
            throw new WebException(400, "Invalid index");
        }
    }

    /** Adds jitter to the requested wait time, so that queries that started together do not repeat together. */
    private static Duration timeout(RequestFields query) {
        Optional<String> text = query.find("wait");
        Duration requested = text.isEmpty()
                ? DEFAULT_WAIT
                : Durations.parse(text.get()).orElseThrow(() -> new WebException(400, "Invalid wait time"));
        Duration wait = requested.isZero() || requested.isNegative() ? DEFAULT_WAIT : requested;
        wait = ConsulLimits.WAIT.isExceededBy(wait.toSeconds()) ? MAX_WAIT : wait;
        return wait.plusNanos(ThreadLocalRandom.current().nextLong(wait.toNanos() / JITTER_DIVISOR + 1));
    }
}
