package io.fairlead.server.embedded;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.local.RangeWatch;
import io.fairlead.kv.local.Utf8;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A typed map over the keys under one prefix of the replicated store. All members and all etcd clients see the same
 * data. A key with an unpaired surrogate has no UTF-8 form, and is refused with an {@link IllegalArgumentException}.
 *
 * <p>Reads are linearizable: they see every write that was acknowledged to any client before the read started. A write
 * is acknowledged when a majority of the members has it on disk.
 *
 * <p><b>Failure:</b> while there is no leader, the returned stages fail with a {@link
 * io.fairlead.server.replica.ReplicaException}. Its {@code isSafeToRetry()} reports whether a retry is safe or could
 * apply a write twice.
 *
 * <p><b>Threads:</b> thread-safe. No method blocks. Stages complete, and values are decoded, on callback threads.
 *
 * @param <V> the type of the values
 */
public final class KvMap<V> {
    private final LocalMember member;
    private final KeyMap keys;
    private final ValueCodec<V> codec;

    KvMap(LocalMember member, String prefix, ValueCodec<V> codec) {
        this.member = member;
        this.keys = new KeyMap(
                member, ByteString.copyFrom(Utf8.encode(prefix, "prefix", Integer.MAX_VALUE)), Integer.MAX_VALUE, true);
        this.codec = codec;
    }

    /** Reads a key. The result is empty if the key does not exist. */
    public CompletionStage<Optional<KvEntry<V>>> get(String key) {
        return onCallbackThread(keys.get(key), found -> found.map(this::entry));
    }

    /** Reads all entries at one revision, sorted by key. */
    public CompletionStage<List<KvEntry<V>>> all() {
        return listing().thenApply(KvListing::entries);
    }

    /** Reads all entries, together with the revision after which a watch continues without a gap. */
    public CompletionStage<KvListing<V>> listing() {
        return onCallbackThread(keys.list(keys.range("")), scan -> {
            List<KvEntry<V>> entries = new ArrayList<>(scan.entries().size());
            scan.entries().forEach(found -> entries.add(entry(found)));
            return new KvListing<>(entries, scan.revision());
        });
    }

    /** Stores a value without a lease. The result is the revision of the write. */
    public CompletionStage<Long> put(String key, V value) {
        return put(key, value, 0);
    }

    /** Stores a value that is deleted when the lease ends. The result is the revision of the write. */
    public CompletionStage<Long> put(String key, V value, KvLease lease) {
        return put(key, value, lease.id());
    }

    private CompletionStage<Long> put(String key, V value, long lease) {
        MapWrite write = new MapWrite(member).put(keys.storedKey(key), encode(value), lease);
        return onCallbackThread(write.commit(), MapWrite.Outcome::revision);
    }

    /** Stores a value if the key does not exist. If it exists, nothing changes and the result is false. */
    public CompletionStage<Boolean> putIfAbsent(String key, V value) {
        return replace(keys.storedKey(key), 0, value);
    }

    /**
     * Compare-and-swap: stores a value if the key has not been modified since {@code read} was read. Otherwise nothing
     * changes and the result is false. The key keeps its lease.
     */
    public CompletionStage<Boolean> replace(KvEntry<V> read, V value) {
        return replace(keys.storedKey(read.key()), read.revision(), value);
    }

    private CompletionStage<Boolean> replace(ByteString key, long revision, V value) {
        MapWrite write = new MapWrite(member).require(MapWrite.hasRevision(key, revision));
        if (revision == 0) {
            write.put(key, encode(value), 0);
        } else {
            write.update(key, encode(value));
        }
        return onCallbackThread(write.commit(), MapWrite.Outcome::succeeded);
    }

    /** Deletes a key. The result is true if the key existed. */
    public CompletionStage<Boolean> remove(String key) {
        return onCallbackThread(new MapWrite(member).remove(keys.storedKey(key)).commit(), MapWrite.Outcome::removed);
    }

    /** Delivers all future changes to the listener, until the watch is closed. */
    public KvWatch watch(KvListener<V> listener) {
        return watch(0, listener);
    }

    /**
     * Delivers all changes after a revision to the listener, until the watch is closed.
     *
     * @param after the last revision that the caller already knows, such as that of a {@link #listing}; 0 to start at
     *     the current revision
     */
    public KvWatch watch(long after, KvListener<V> listener) {
        RangeWatch.Receiver receiver = new RangeWatch.Receiver() {
            @Override
            public void onEvent(Event event) {
                KeyValue changed = event.getKv();
                try {
                    if (event.getType() == Event.EventType.PUT) {
                        listener.put(entry(changed));
                    } else {
                        listener.removed(keys.keyOf(changed), changed.getModRevision());
                    }
                } catch (RuntimeException e) {
                    throw listenerFailure(e);
                }
            }

            @Override
            public void onEnd(Throwable cause) {
                listener.ended(cause instanceof RuntimeException unchecked ? unchecked : listenerFailure(cause));
            }
        };
        return new KvWatch(RangeWatch.after(member, keys.range(""), after == 0 ? member.revision() : after, receiver));
    }

    private static IllegalStateException listenerFailure(Throwable cause) {
        return new IllegalStateException("the watch was canceled because its listener threw an exception", cause);
    }

    private ByteString encode(V value) {
        return ByteString.copyFrom(codec.encode(value));
    }

    private KvEntry<V> entry(KeyValue found) {
        return new KvEntry<>(keys.keyOf(found), codec.decode(found.getValue().toByteArray()), found.getModRevision());
    }

    /** Unlike {@code thenApplyAsync}, this also moves a failure off the member's thread. */
    private <T, R> CompletionStage<R> onCallbackThread(CompletionStage<T> stage, Function<T, R> finish) {
        return stage.handleAsync(
                (result, failure) -> finish.apply(stage.toCompletableFuture().join()), member.callbacks());
    }
}
