package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.watch.WatchRights.Place;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits on request rate and watcher count per user and per key prefix. Each member counts separately.
 *
 * <p><b>Threads:</b> any.
 */
final class RequestLimiter {
    private static final long SECOND_NANOS = 1_000_000_000;

    /** How often one record may change its health, and try to deregister, beyond a rate limit. More is a write burst. */
    private static final int EXEMPTIONS_PER_SECOND = 10;

    /** Records share this many counters by the hash of their keys, which bounds the memory. */
    private static final int EXEMPTION_COUNTERS = 16_384;

    private final Supplier<Limits> limits;
    private final LongSupplier nanoTime;
    private final Map<String, Usage> usages = new ConcurrentHashMap<>();
    private final Map<Integer, Usage> exemptions = new ConcurrentHashMap<>();

    /** The usage of one limit. */
    private static final class Usage {
        /** When the requests so far would have ended, had they arrived evenly at the allowed rate. */
        private final AtomicLong theoreticalArrivalNanos = new AtomicLong(Long.MIN_VALUE);

        private final AtomicInteger watchers = new AtomicInteger();

        /** Admits a burst of one second's requests, and after that requests at the allowed rate. */
        boolean tryAcquire(long perSecond, long now) {
            if (perSecond == 0) {
                return false;
            }
            while (true) {
                long arrival = theoreticalArrivalNanos.get();
                long from = arrival == Long.MIN_VALUE || arrival - now < 0 ? now : arrival;
                long to = from + SECOND_NANOS / perSecond;
                if (to - now > SECOND_NANOS) {
                    return false;
                }
                if (theoreticalArrivalNanos.compareAndSet(arrival, to)) {
                    return true;
                }
            }
        }
    }

    RequestLimiter(Supplier<Limits> limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.nanoTime = nanoTime;
    }

    /** Whether neither requests nor watches are limited. Limits of stored data do not concern this class. */
    boolean hasNoLimits() {
        return !limits.get().hasMemberLimits();
    }

    /** Counts a request. Returns the error message if it exceeds a limit, otherwise an empty string. */
    String checkRequest(String user, @Nullable MessageLite request) {
        if (changesLimit(request)) {
            return ""; // Otherwise a limit could prevent its own removal.
        }
        Set<Limit> applicable = new LinkedHashSet<>();
        Limit userLimit = limits.get().ofUser(user);
        if (userLimit != null) {
            applicable.add(
                    userLimit); // First, so that requests over the user's limit do not use up a shared prefix limit.
        }
        addPrefixLimits(request, applicable);
        long now = nanoTime.getAsLong();
        for (Limit limit : applicable) {
            if (limit.isLimited(Kind.REQUESTS) && !usageOf(limit).tryAcquire(limit.max(Kind.REQUESTS), now)) {
                return admitsHealthChange(request, now) ? "" : exceededMessage(limit, Kind.REQUESTS);
            }
        }
        return "";
    }

    private boolean admitsHealthChange(@Nullable MessageLite request, long now) {
        return request instanceof AtomicWriteRequest write
                && write.getChangesHealth()
                && admitsExemption(write.getPermissionKeysList().hashCode(), now);
    }

    /** Whether a deregistration may exceed a rate limit. One whose condition fails could otherwise repeat for ever. */
    boolean admitsDeregistration(ByteString key) {
        return admitsExemption(key.hashCode(), nanoTime.getAsLong());
    }

    private boolean admitsExemption(int hash, long now) {
        return exemptions
                .computeIfAbsent(Math.floorMod(hash, EXEMPTION_COUNTERS), any -> new Usage())
                .tryAcquire(EXEMPTIONS_PER_SECOND, now);
    }

    private static boolean changesLimit(@Nullable MessageLite request) {
        return (request instanceof PutRequest put && Limits.isLimit(put.getKey()))
                || (request instanceof DeleteRangeRequest delete && Limits.isLimit(delete.getKey()));
    }

    private static String exceededMessage(Limit limit, Kind kind) {
        return KvError.LIMIT_EXCEEDED.message() + ": " + limit.exceeded(kind);
    }

    private Usage usageOf(Limit limit) {
        return usages.computeIfAbsent(limit.scope(), any -> new Usage());
    }

    private void addPrefixLimits(@Nullable MessageLite request, Set<Limit> found) {
        if (request instanceof PutRequest put) {
            found.addAll(limits.get().covering(KeyRange.of(put.getKey().toByteArray())));
        } else if (request instanceof RangeRequest range) {
            found.addAll(limits.get()
                    .covering(KeyRange.of(
                            range.getKey().toByteArray(), range.getRangeEnd().toByteArray())));
        } else if (request instanceof DeleteRangeRequest delete) {
            found.addAll(limits.get()
                    .covering(KeyRange.of(
                            delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray())));
        } else if (request instanceof AtomicWriteRequest write) {
            addPrefixLimits(write.getTxn(), found);
            write.getRemovalsList()
                    .forEach(removal -> found.addAll(
                            limits.get().covering(KeyRange.of(removal.getKey().toByteArray()))));
        } else if (request instanceof TxnRequest txn) {
            Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                    .forEach(operation -> addPrefixLimits(requestIn(operation), found));
        }
    }

    private static @Nullable MessageLite requestIn(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_PUT -> operation.getRequestPut();
            case REQUEST_RANGE -> operation.getRequestRange();
            case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange();
            case REQUEST_TXN -> operation.getRequestTxn();
            case REQUEST_NOT_SET -> null;
        };
    }

    /** Reserves a slot for a watcher. Watchers that were created before the limit are not counted. */
    Place reserveWatcher(String user, KeyRange range) {
        List<Limit> applicable = new ArrayList<>(limits.get().covering(range));
        Limit userLimit = limits.get().ofUser(user);
        if (userLimit != null) {
            applicable.add(userLimit);
        }
        List<Usage> taken = new ArrayList<>();
        Runnable release = () -> taken.forEach(usage -> usage.watchers.decrementAndGet());
        for (Limit limit : applicable) {
            Usage usage = usageOf(limit);
            taken.add(usage);
            if (usage.watchers.incrementAndGet() > limit.max(Kind.WATCHES)) {
                release.run();
                StoreLimits.USER_OR_PREFIX.count();
                return Place.none(exceededMessage(limit, Kind.WATCHES));
            }
        }
        return new Place("", release);
    }
}
