package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.KeyValue;
import java.time.Duration;

/** Picks the process that writes. <b>Threads:</b> one; any for {@link #isHeld}. */
final class BridgeLock {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);

    private final KeyClient keys;
    private final String key;
    private long lease;
    private volatile long renewedNanos = System.nanoTime() - TTL.toNanos();

    BridgeLock(BridgeRecords records) {
        keys = records.keys();
        key = records.lockKey();
    }

    /** Takes or renews the lock. Returns false if another process has it. */
    boolean acquire() {
        long now = System.nanoTime();
        KeyValue holder = keys.get(key);
        boolean isOurs = holder != null && holder.getLease() == lease;
        if (isOurs && now - renewedNanos < RENEWAL_INTERVAL.toNanos()) {
            return true;
        }
        if (!isOurs) {
            renewedNanos = now - TTL.toNanos();
        }
        if (holder == null) {
            lease = lease != 0 && keys.renew(lease) ? lease : keys.grant(0, TTL);
            isOurs = keys.putIf(key, 0, ByteString.EMPTY, lease);
        } else {
            isOurs = isOurs && keys.renew(lease);
        }
        renewedNanos = isOurs ? now : now - TTL.toNanos();
        return isOurs;
    }

    boolean isHeld() {
        return System.nanoTime() - renewedNanos < TTL.toNanos();
    }

    long lease() {
        return lease;
    }

    void release() {
        if (isHeld()) {
            renewedNanos = System.nanoTime() - TTL.toNanos();
            try {
                keys.revoke(lease);
            } catch (CommandException e) {
                // The lease expires instead.
            }
        }
    }
}
