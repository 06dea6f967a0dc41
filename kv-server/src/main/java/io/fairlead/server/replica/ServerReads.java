package io.fairlead.server.replica;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reads the store as the server itself: without a permission check, a rate limit or an audit record. */
public final class ServerReads {
    private ServerReads() {}

    /** Reads a few keys of this member's state, on the calling thread. */
    public static <T> CompletionStage<T> localShort(Replica replica, Function<KvStore, T> read) {
        return read(replica, Freshness.LOCAL, Length.SHORT, read);
    }

    /** Like {@link #localShort}, which completes at once. Returns {@code fallback} if the store cannot be read. */
    public static <T> T localOr(Replica replica, T fallback, Function<KvStore, T> read) {
        return localShort(replica, read)
                .exceptionally(unreadable -> fallback)
                .toCompletableFuture()
                .getNow(fallback);
    }

    /** Reads any part of this member's state, on one of the store's readers. */
    public static <T> CompletionStage<T> localLong(Replica replica, Function<KvStore, T> read) {
        return read(replica, Freshness.LOCAL, Length.LONG, read);
    }

    /** Reads at any consistency level. */
    public static <T> CompletionStage<T> read(
            Replica replica, Freshness freshness, Length length, Function<KvStore, T> read) {
        return replica.read(Caller.SERVER, Need.NOTHING, freshness, length, read);
    }
}
