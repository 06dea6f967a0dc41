package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.replica.StoreOps;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases that measure the time since the last report of each TTL check, so that a report needs no log entry. One
 * TTL check can use the lease of its instance. Each other one has its own lease until it expires.
 *
 * <p>A record holds a random number from which the lease id is derived, not the id. A user who writes the record
 * through the etcd API therefore cannot have the server renew or revoke the lease of another.
 */
public final class CheckLeases {
    /** Each lease has one empty key here, because any user may renew or revoke a lease without keys. */
    private static final String KEY_PREFIX = SystemKeys.CHECK_TIMERS;

    /** A lease outlasts its check's TTL, and ends by itself only if the instance has expired. */
    private static final long MARGIN_SECONDS = 60;

    private CheckLeases() {}

    /** The lease of a TTL check; 0 if it has none. */
    public static long leaseOf(RegisteredInstance registered, Check check) {
        return check.usesInstanceLease() ? registered.lease() : ownLease(registered.instance(), check);
    }

    private static long ownLease(Instance instance, Check check) {
        if (check.timer() <= 0) {
            return 0;
        }
        byte[] name = (check.timer() + "/" + instance.key().path()).getBytes(UTF_8);
        return (ByteBuffer.wrap(Hashes.sha256().digest(name)).getLong() >>> 1) | 1;
    }

    /** Gives a new timer to each TTL check that needs one and does not continue with that of its stored form. */
    static Instance assign(@Nullable Instance old, Instance after, LongSupplier randomId) {
        return after.withEachCheck(check -> {
            if (check.kind() != CheckKind.TTL || check.usesInstanceLease()) {
                return check;
            }
            Check stored = old == null ? null : old.findCheck(check.id());
            boolean continues = stored != null
                    && check.timer() > 0
                    && check.timer() == stored.timer()
                    && check.definition().ttlMillis() == stored.definition().ttlMillis();
            return check.withTimer(check.expired() ? 0 : continues ? check.timer() : randomId.getAsLong());
        });
    }

    /** Adds the grants and releases for a change from {@code old} to {@code after}; null means that there is none. */
    static void addTo(AtomicWriteRequest.Builder write, @Nullable Instance old, @Nullable Instance after) {
        List<Long> before = ownLeases(old);
        List<Long> now = ownLeases(after);
        for (long lease : before) {
            if (!now.contains(lease)) {
                write.addReleases(lease).getTxnBuilder().addSuccess(StoreOps.delete(keyOf(lease)));
            }
        }
        if (after == null) {
            return;
        }
        for (Check check : after.checks()) {
            long lease = ownLease(after, check);
            if (lease != 0 && !before.contains(lease)) {
                write.addGrantsBuilder().setID(lease).setTTL(check.definition().ttlMillis() / 1000 + MARGIN_SECONDS);
                write.getTxnBuilder().addSuccess(StoreOps.put(keyOf(lease), ByteString.EMPTY, lease));
            }
        }
    }

    private static String keyOf(long lease) {
        return KEY_PREFIX + Long.toHexString(lease);
    }

    /** The leases of an instance's checks, without its own; none for null. */
    static List<Long> ownLeases(@Nullable Instance instance) {
        return instance == null || instance.checks().isEmpty()
                ? List.of()
                : instance.checks().stream()
                        .filter(check -> check.timer() > 0)
                        .map(check -> ownLease(instance, check))
                        .distinct()
                        .toList();
    }
}
