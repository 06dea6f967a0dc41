package io.fairlead.server.adapter.nacos;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.function.Predicate;

/**
 * The user for whom one client's subscriptions, listeners and instances are kept. They pause while that user lacks
 * their permission, and resume when it returns, because clients do not repeat a request that has succeeded.
 *
 * <p><b>Threads:</b> thread-safe.
 */
final class ClientOwner {
    private final Replica replica;
    private final String user;
    private final boolean hasCredentials;
    private volatile Caller caller;
    private volatile boolean hasLostPermission;
    private volatile boolean wasToldToReconnect;

    ClientOwner(Replica replica, Caller request) {
        this.replica = replica;
        this.caller = replica.ownerOf(request);
        this.user = replica.user(caller);
        this.hasCredentials = !user.isEmpty() && !rights().isAnonymous();
    }

    /** Empty if authentication was disabled at the time of the request. */
    String user() {
        return user;
    }

    /** The caller of everything that is done for the client. */
    Caller caller() {
        return caller;
    }

    Rights rights() {
        return replica.rights(caller);
    }

    long heapBytes() {
        return 256 + 2L * (user.length() + caller.token().length());
    }

    /** Takes over the credentials of a request, if they are newer ones of the same user. */
    void refresh(Caller request) {
        if (hasCredentials && !request.token().equals(caller.token())) {
            Caller newer = replica.ownerOf(request);
            if (replica.user(newer).equals(user)) {
                caller = newer;
                wasToldToReconnect = false;
            }
        }
    }

    /** Whether a user's requests may replace this owner's instances. A client may log in after it has registered. */
    boolean yieldsTo(ClientOwner other) {
        return !hasCredentials || user.equals(other.user);
    }

    /** Checks a subscription before a push. */
    boolean mayStillRead(KeyRange range) {
        return stillHas(rights -> rights.mayRead(range));
    }

    /** Checks an instance before a renewal. */
    boolean mayStillWrite(KeyRange range) {
        return stillHas(rights -> rights.mayRead(range) && rights.mayWrite(range));
    }

    private boolean stillHas(Predicate<Rights> permission) {
        boolean isAllowed = permission.test(rights());
        if (!isAllowed) {
            hasLostPermission = true;
        }
        return isAllowed;
    }

    /**
     * Returns true, once, if only other credentials can help. An idle client sends none, but after a reconnect it
     * repeats its requests, and logs in again if they are refused.
     */
    boolean takeReconnect() {
        Rights rights = rights();
        boolean isNeeded = hasCredentials ? !rights.isRoot() && !rights.user().equals(user) : hasLostPermission;
        if (!isNeeded || wasToldToReconnect || replica.tokenLeases().isSuspended(caller)) {
            return false;
        }
        wasToldToReconnect = true;
        return true;
    }

    /** Counts a subscription toward the {@code watches} limits; see {@link Replica#countWatch}. */
    Runnable countWatch(KeyRange range) {
        return replica.countWatch(caller, range);
    }
}
