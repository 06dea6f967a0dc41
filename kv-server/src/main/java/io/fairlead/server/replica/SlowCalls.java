package io.fairlead.server.replica;

import com.google.protobuf.MessageLite;
import io.fairlead.server.common.Internal;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records slow requests and their causes. At most one in 30 s is logged for each type of request,
 * with a summary of the request and the
 * number of others since the last line. The most recent ones are kept for queries, without the summary.
 *
 * <p><b>Threads:</b> any.
 */
public final class SlowCalls {
    /** The cause of a request whose delay this member cannot attribute. */
    @Internal
    public static final String UNEXPLAINED =
            "no measured delay explains it; check the size of the request, the CPU load and the other members";

    private static final Logger LOG = LoggerFactory.getLogger(SlowCalls.class);
    private static final int MAX_RETAINED = 100;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long limitNanos;
    private final LongFunction<String> cause;
    private final Clock clock;
    private final Deque<SlowCall> last = new ArrayDeque<>();
    /** Slow calls since the last line in the log, and when that was written. */
    private int suppressed;

    private final Map<String, Long> loggedNanos = new HashMap<>();

    /**
     * One slow request.
     *
     * @param at when it ended
     * @param call the name of the operation in its protocol
     * @param user the user; empty if authentication is disabled
     * @param address the client address
     * @param took its duration
     * @param cause the cause of the delay, as far as this member knows
     */
    public record SlowCall(Instant at, String call, String user, String address, Duration took, String cause) {}

    /**
     * Creates an empty record of slow requests.
     *
     * @param limit the duration above which a request is slow; zero disables recording
     * @param cause returns the main cause of delay since a given {@link System#nanoTime}
     */
    public SlowCalls(Duration limit, LongFunction<String> cause, Clock clock) {
        this.limitNanos = limit.isZero() ? Long.MAX_VALUE : limit.toNanos();
        this.cause = cause;
        this.clock = clock;
    }

    /** Whether a request that started at the given {@link System#nanoTime} and ends now is slow. */
    boolean isSlow(long startNanos) {
        return System.nanoTime() - startNanos > limitNanos;
    }

    /** Records a slow request that has just ended, and that waited for Raft during its first {@code raftNanos}. */
    void add(Caller caller, String user, @Nullable MessageLite request, long startNanos, long raftNanos) {
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        String reason = raftNanos < took.toNanos() / 2 ? UNEXPLAINED : cause.apply(startNanos);
        int others;
        synchronized (last) {
            if (last.size() == MAX_RETAINED) {
                last.removeLast();
            }
            last.addFirst(new SlowCall(
                    clock.instant(), caller.call(), RequestSummary.shorten(user), caller.address(), took, reason));
            long now = System.nanoTime();
            loggedNanos.values().removeIf(logged -> now - logged >= PERIOD_NANOS);
            if (loggedNanos.putIfAbsent(caller.call(), now) != null) {
                suppressed++;
                return;
            }
            others = suppressed;
            suppressed = 0;
        }
        LOG.warn(
                "request stats of a slow call: took_ms={} because={} call={} about={} user={} remote={} others={}",
                took.toMillis(),
                reason,
                caller.call(),
                RequestSummary.of(request),
                user,
                caller.address(),
                others);
    }

    /** The most recent slow requests, newest first. */
    public List<SlowCall> last() {
        synchronized (last) {
            return List.copyOf(last);
        }
    }
}
