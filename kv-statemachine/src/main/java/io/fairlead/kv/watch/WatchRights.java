package io.fairlead.kv.watch;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import java.util.Optional;

/**
 * The watch permissions of a stream's client. They are checked for every new watcher. After permissions have changed,
 * they are checked again within a second, and before an existing watcher receives its next event.
 *
 * <p><b>Threads:</b> called on the watch worker thread.
 */
public interface WatchRights {
    /** Permits watching all keys. */
    WatchRights ALL = new WatchRights() {
        @Override
        public long revision() {
            return 0;
        }

        @Override
        public Optional<KvError> refusal(KeyRange range) {
            return Optional.empty();
        }
    };

    /** {@return the name of the user, for display; empty if authentication is disabled} */
    default String user() {
        return "";
    }

    /** {@return the address of the client, for display; empty for the server's own streams} */
    default String address() {
        return "";
    }

    /** Returns false while authentication is disabled. The result must be the same for all streams of a store. */
    default boolean isEnforced() {
        return true;
    }

    /** Returns a number that changes whenever the permissions of any user may have changed. */
    long revision();

    /** Checks the permission to watch a range. Returns the error, or empty if access is allowed. */
    Optional<KvError> refusal(KeyRange range);

    /**
     * Returns whether the client may read any key in a range. Used only to decide whether to show its watchers in a
     * listing for that range.
     */
    default boolean mayReadAny(KeyRange range) {
        return true;
    }

    /** Reserves a slot for one more watcher under the watcher limits. Called for a range that the client may watch. */
    default Place reserveSlot(KeyRange range) {
        return place(range);
    }

    /** @deprecated Use {@link #reserveSlot(KeyRange)}. */
    @Deprecated
    default Place place(KeyRange range) {
        return Place.FREE;
    }

    /**
     * The result of reserving a slot under the watcher limits.
     *
     * @param refusal the reason why no slot is available; empty if one was reserved
     * @param release releases the slot; must be run once when the watcher has ended
     */
    record Place(String refusal, Runnable release) {
        static final Place FREE = new Place("", () -> {});

        /** Returns a failed reservation with the given reason. */
        public static Place none(String reason) {
            return new Place(reason, () -> {});
        }

        /** @deprecated Use {@link #release()}. */
        @Deprecated
        public Runnable leave() {
            return release;
        }
    }
}
