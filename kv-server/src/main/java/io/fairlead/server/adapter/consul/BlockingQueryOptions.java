package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.common.Durations;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The blocking and consistency parameters of a query.
 *
 * @param index block until the result is newer than this index; 0 to respond immediately
 * @param timeout the maximum time to block
 * @param maxStaleness how long this member may have been without contact to a leader to respond from its own data; null
 *     if the read must be linearizable
 * @param consistency the mode that the client chose, as Consul names it
 * @param maxAgeWithoutLeader how old a result the client prefers to an error; null if it prefers the error
 */
record BlockingQueryOptions(
        long index,
        Duration timeout,
        @Nullable Duration maxStaleness,
        String consistency,
        @Nullable Duration maxAgeWithoutLeader) {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofSeconds(ConsulLimits.WAIT.max());
    private static final int JITTER_DIVISOR = 16;
    private static final Pattern AGE_DIRECTIVE =
            Pattern.compile("must-revalidate|(?:max-age|stale-if-error)=(\\d{1,15})");

    static BlockingQueryOptions of(WebRequest request) {
        RequestFields query = request.query();
        Duration maxStaleness = query.find("max_stale")
                .map(text -> Durations.parse(text)
                        .orElseThrow(() -> new WebException(400, "Invalid max_stale value \"" + text + "\"")))
                .filter(bound -> bound.compareTo(Duration.ZERO) > 0)
                .orElse(query.get("stale") == null ? null : ChronoUnit.FOREVER.getDuration());
        boolean isConsistent = query.get("consistent") != null;
        boolean isCached = query.get("cached") != null;
        if (isConsistent && (maxStaleness != null || isCached)) {
            throw new WebException(
                    400,
                    "Cannot specify ?" + (maxStaleness != null ? "stale" : "cached")
                            + " with ?consistent, conflicting semantics.");
        }
        return new BlockingQueryOptions(
                index(query),
                timeout(query),
                maxStaleness,
                isConsistent ? "consistent" : "leader",
                isCached ? maxAge(request) : null);
    }

    /** The age that {@code Cache-Control} allows for a result that cannot be confirmed. */
    private static Duration maxAge(WebRequest request) {
        String header = request.headers().find("Cache-Control").orElse("").toLowerCase(Locale.ROOT);
        return AGE_DIRECTIVE
                .matcher(header)
                .results()
                .map(found -> Duration.ofSeconds(found.group(1) == null ? 0 : Long.parseLong(found.group(1))))
                .max(Comparator.naturalOrder())
                .orElse(ChronoUnit.FOREVER.getDuration());
    }

    /** How a read that starts now must be made. */
    Freshness freshness(Replica replica) {
        Duration allowed =
                maxStaleness != null || replica.raftStatus().hasLeader() ? maxStaleness : maxAgeWithoutLeader;
        boolean isLocal = allowed != null && replica.sinceLeaderContact().compareTo(allowed) <= 0;
        // An empty store is not stale data: it would report every key as deleted.
        return isLocal && !replica.catchUp().isInRepair() ? Freshness.LOCAL : Freshness.LINEARIZABLE;
    }

    private static long index(RequestFields query) {
        Optional<String> text = query.find("index");
        try {
            // Some clients send -1 for no index. No revision is as high as the other values that do not fit a long.
            return text.isEmpty() || text.get().equals("-1") ? 0 : Math.max(0, Long.parseUnsignedLong(text.get()));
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
