package io.fairlead.store;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.local.RangeWatch;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map with string keys. Reads are linearizable: they see every write that was acknowledged on any member
 * before they started. A write is acknowledged when a majority of the members has it on disk.
 *
 * <p>A key is any string of at most 8 KiB in UTF-8 without unpaired surrogates. No character is special. An encoded
 * value has at most 1 MiB. Other arguments, and null, are refused with an exception at once, also by the asynchronous
 * methods.
 *
 * <p><b>Failure:</b> an operation fails with a {@link StoreException}, which says whether a write may have been
 * applied. Canceling a future does not undo a write.
 *
 * <p><b>Threads:</b> thread-safe. Operations that are in progress at the same time may take effect in any order.
 *
 * @param <V> the type of the values
 */
public final class StoreMap<V> {
    private static final int MAX_KEY_BYTES = 8 << 10;
    private static final int MAX_VALUE_BYTES = 1 << 20;

    private final KeyMap keys;
    private final Calls calls;
    private final Supplier<Transaction> transactions;
    private final Codec<V> codec;
    private final @Nullable Lifetime lifetime;

    StoreMap(StoreBackend member, Calls calls, Supplier<Transaction> transactions, String name, Codec<V> codec) {
        this.keys = new KeyMap(member, member.layout.prefixOf(KeyLayout.Kind.MAP, name), MAX_KEY_BYTES, true);
        this.calls = calls;
        this.transactions = transactions;
        this.codec = Objects.requireNonNull(codec, "codec");
        this.lifetime = null;
    }

    private StoreMap(StoreMap<V> map, KeyMap keys, @Nullable Lifetime lifetime) {
        this.keys = keys;
        this.calls = map.calls;
        this.transactions = map.transactions;
        this.codec = map.codec;
        this.lifetime = lifetime;
    }

    /**
     * {@return a view of this map that gives a lifetime to every entry that it writes}
     *
     * @param lifetime the lifetime, which starts again with each write
     */
    public StoreMap<V> withLifetime(Lifetime lifetime) {
        return new StoreMap<>(this, keys, Objects.requireNonNull(lifetime, "lifetime"));
    }

    /**
     * {@return a view of this map that reads the copy of this member, or of the client's server}
     * Its reads work without a leader, but may be out of
     * date. Conditional writes still check the current state.
     */
    public StoreMap<V> withLocalReads() {
        return new StoreMap<>(this, keys.withLocalReads(), lifetime);
    }

    /**
     * Reads a value.
     *
     * @param key the key
     * @return the value; empty if there is no entry
     */
    public Optional<V> get(String key) {
        return read(keys.get(key), found -> found.map(this::decode)).await();
    }

    /**
     * {@return a future for the result of {@link #get}}
     *
     * @param key the key
     */
    public CompletableFuture<Optional<V>> getAsync(String key) {
        return read(keys.get(key), found -> found.map(this::decode)).async();
    }

    /**
     * Reads a value with its revision, for a later conditional write.
     *
     * @param key the key
     * @return the entry; empty if there is none
     */
    public Optional<Entry<V>> getEntry(String key) {
        return read(keys.get(key), found -> found.map(this::entry)).await();
    }

    /**
     * {@return a future for the result of {@link #getEntry}}
     *
     * @param key the key
     */
    public CompletableFuture<Optional<Entry<V>>> getEntryAsync(String key) {
        return read(keys.get(key), found -> found.map(this::entry)).async();
    }

    /**
     * Sets an entry. It is permanent afterwards, unless this view has a lifetime.
     *
     * @param key the key
     * @param value the new value
     * @return the revision of the write
     */
    public long put(String key, V value) {
        return transactions
                .get()
                .put(this, key, value)
                .submit(MapWrite.Outcome::revision)
                .await();
    }

    /**
     * {@return a future for the result of {@link #put}}
     *
     * @param key the key
     * @param value the new value
     */
    public CompletableFuture<Long> putAsync(String key, V value) {
        return transactions
                .get()
                .put(this, key, value)
                .submit(MapWrite.Outcome::revision)
                .async();
    }

    /**
     * Creates an entry unless the key has one.
     *
     * @param key the key
     * @param value the new value
     * @return whether the entry was created
     */
    public boolean putIfAbsent(String key, V value) {
        return transactions.get().ifAbsent(this, key).put(this, key, value).commit();
    }

    /**
     * {@return a future for the result of {@link #putIfAbsent}}
     *
     * @param key the key
     * @param value the new value
     */
    public CompletableFuture<Boolean> putIfAbsentAsync(String key, V value) {
        return transactions.get().ifAbsent(this, key).put(this, key, value).commitAsync();
    }

    /**
     * Changes an entry if it has the expected value. It keeps its lifetime, unless this view has one.
     *
     * @param key the key
     * @param expected the value that the entry must have
     * @param value the new value
     * @return whether the entry was changed
     */
    public boolean compareAndSet(String key, V expected, V value) {
        return transactions
                .get()
                .ifValue(this, key, expected)
                .update(this, key, value)
                .commit();
    }

    /**
     * {@return a future for the result of {@link #compareAndSet}}
     *
     * @param key the key
     * @param expected the value that the entry must have
     * @param value the new value
     */
    public CompletableFuture<Boolean> compareAndSetAsync(String key, V expected, V value) {
        return transactions
                .get()
                .ifValue(this, key, expected)
                .update(this, key, value)
                .commitAsync();
    }

    /**
     * Changes an entry if it is unchanged since it was read. It keeps its lifetime, unless this view has one.
     *
     * @param entry the entry that was read
     * @param value the new value
     * @return whether the entry was changed
     */
    public boolean replace(Entry<V> entry, V value) {
        return transactions
                .get()
                .ifUnchanged(this, entry)
                .update(this, entry.key(), value)
                .commit();
    }

    /**
     * {@return a future for the result of {@link #replace}}
     *
     * @param entry the entry that was read
     * @param value the new value
     */
    public CompletableFuture<Boolean> replaceAsync(Entry<V> entry, V value) {
        return transactions
                .get()
                .ifUnchanged(this, entry)
                .update(this, entry.key(), value)
                .commitAsync();
    }

    /**
     * Removes an entry.
     *
     * @param key the key
     * @return whether there was an entry
     */
    public boolean remove(String key) {
        return transactions
                .get()
                .remove(this, key)
                .submit(MapWrite.Outcome::removed)
                .await();
    }

    /**
     * {@return a future for the result of {@link #remove(String)}}
     *
     * @param key the key
     */
    public CompletableFuture<Boolean> removeAsync(String key) {
        return transactions
                .get()
                .remove(this, key)
                .submit(MapWrite.Outcome::removed)
                .async();
    }

    /**
     * Removes an entry if it has the expected value.
     *
     * @param key the key
     * @param expected the value that the entry must have
     * @return whether the entry was removed
     */
    public boolean remove(String key, V expected) {
        return transactions.get().ifValue(this, key, expected).remove(this, key).commit();
    }

    /**
     * {@return a future for the result of {@link #remove(String, Object)}}
     *
     * @param key the key
     * @param expected the value that the entry must have
     */
    public CompletableFuture<Boolean> removeAsync(String key, V expected) {
        return transactions.get().ifValue(this, key, expected).remove(this, key).commitAsync();
    }

    /**
     * Removes an entry if it is unchanged since it was read.
     *
     * @param entry the entry that was read
     * @return whether the entry was removed
     */
    public boolean remove(Entry<V> entry) {
        return transactions
                .get()
                .ifUnchanged(this, entry)
                .remove(this, entry.key())
                .commit();
    }

    /**
     * {@return a future for the result of {@link #remove(Entry)}}
     *
     * @param entry the entry that was read
     */
    public CompletableFuture<Boolean> removeAsync(Entry<V> entry) {
        return transactions
                .get()
                .ifUnchanged(this, entry)
                .remove(this, entry.key())
                .commitAsync();
    }

    /**
     * Removes all entries with a prefix, at one revision.
     *
     * @param prefix the start of the keys; empty for all
     * @return the number of removed entries
     */
    public long removePrefix(String prefix) {
        return new Operation<>(calls, keys.removeAll(keys.range(prefix)), true, count -> count).await();
    }

    /**
     * {@return a future for the result of {@link #removePrefix}}
     *
     * @param prefix the start of the keys; empty for all
     */
    public CompletableFuture<Long> removePrefixAsync(String prefix) {
        return new Operation<>(calls, keys.removeAll(keys.range(prefix)), true, count -> count).async();
    }

    /** {@return the number of entries} */
    public long size() {
        return size("");
    }

    /**
     * Counts the entries with a prefix, without reading their values.
     *
     * @param prefix the start of the keys; empty for all
     * @return their number
     */
    public long size(String prefix) {
        return read(keys.count(keys.range(prefix)), count -> count).await();
    }

    /**
     * {@return a future for the result of {@link #size(String)}}
     *
     * @param prefix the start of the keys; empty for all
     */
    public CompletableFuture<Long> sizeAsync(String prefix) {
        return read(keys.count(keys.range(prefix)), count -> count).async();
    }

    /**
     * Reads all entries with a prefix into memory. This fails with {@code TOO_LARGE} if they exceed 1/6 of the maximum
     * heap size, counting 128 extra bytes for each. Use {@linkplain #list(String, int) pages} for more.
     *
     * @param prefix the start of the keys; empty for all
     * @return the entries at one revision
     */
    public Listing<V> list(String prefix) {
        return read(keys.list(keys.range(prefix)), this::listing).await();
    }

    /**
     * {@return a future for the result of {@link #list(String)}}
     *
     * @param prefix the start of the keys; empty for all
     */
    public CompletableFuture<Listing<V>> listAsync(String prefix) {
        return read(keys.list(keys.range(prefix)), this::listing).async();
    }

    /**
     * Reads the entries with a prefix in pages.
     *
     * @param prefix the start of the keys; empty for all
     * @param size the maximum number of entries; a page also ends at 4 MiB, or at 1 MiB for a client
     * @return the first page
     */
    public Page<V> list(String prefix, int size) {
        return readPage(keys.range(prefix), 0, size).await();
    }

    /**
     * {@return a future for the result of {@link #list(String, int)}}
     *
     * @param prefix the start of the keys; empty for all
     * @param size the maximum number of entries; a page also ends at 4 MiB, or at 1 MiB for a client
     */
    public CompletableFuture<Page<V>> listAsync(String prefix, int size) {
        return readPage(keys.range(prefix), 0, size).async();
    }

    /**
     * Delivers the current entries with a prefix, and then every change. This waits until the entries have been read,
     * so a write that starts after it returns arrives as a change. A snapshot above the size limit of
     * {@link #list(String)} arrives in {@linkplain MapListener#onSnapshotPage pages}.
     *
     * @param prefix the start of the keys; empty for all
     * @param listener receives the entries and changes
     * @return the watch
     */
    public Watch watch(String prefix, MapListener<V> listener) {
        return listAndWatch(prefix, listener).await();
    }

    /**
     * Delivers every change after a revision. This does not wait. If the changes are no longer retained, the listener
     * receives a snapshot instead.
     *
     * @param prefix the start of the keys; empty for all
     * @param afterRevision the last revision whose changes the caller knows completely, such as that of a listing
     * @param listener receives the changes
     * @return the watch
     */
    public Watch watch(String prefix, long afterRevision, MapListener<V> listener) {
        if (afterRevision < 0 || afterRevision == Long.MAX_VALUE) {
            throw new IllegalArgumentException("afterRevision is not a revision: " + afterRevision);
        }
        return new Watch(RangeWatch.after(keys.member(), keys.range(prefix), afterRevision, new Decoder(listener)));
    }

    /**
     * {@return a future for the result of {@link #watch(String, MapListener)}} Canceling it closes the watch.
     *
     * @param prefix the start of the keys; empty for all
     * @param listener receives the entries and changes
     */
    public CompletableFuture<Watch> watchAsync(String prefix, MapListener<V> listener) {
        CompletableFuture<Watch> started = listAndWatch(prefix, listener).async();
        CompletableFuture<Watch> result = started.copy();
        var unused = result.whenComplete((watch, failure) -> {
            if (watch == null) {
                var unusedClose = started.thenAccept(Watch::close);
            }
        });
        return result;
    }

    private Operation<?, Watch> listAndWatch(String prefix, MapListener<V> listener) {
        KeyRange range = keys.range(prefix);
        Decoder decoder = new Decoder(listener);
        return read(keys.scan(range), scan -> new Watch(RangeWatch.from(keys.member(), range, scan, decoder)));
    }

    Operation<?, Page<V>> readPage(KeyRange range, long revision, int size) {
        return read(keys.page(range, revision, size), scan -> new Page<>(this, listing(scan), scan.rest(), size));
    }

    private <T, R> Operation<T, R> read(CompletionStage<T> stage, Function<T, R> finish) {
        return new Operation<>(calls, stage, false, finish);
    }

    KeyMap keys() {
        return keys;
    }

    @Nullable Lifetime lifetime() {
        return lifetime;
    }

    ByteString encode(V value) {
        byte[] bytes = codec.encode(Objects.requireNonNull(value, "value"));
        if (Objects.requireNonNull(bytes, "the codec returned null").length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "the value has " + bytes.length + " bytes; the limit is " + MAX_VALUE_BYTES);
        }
        return ByteString.copyFrom(bytes);
    }

    private V decode(KeyValue stored) {
        return Objects.requireNonNull(codec.decode(stored.getValue().toByteArray()), "the codec returned null");
    }

    private Entry<V> entry(KeyValue stored) {
        return new Entry<>(keys.keyOf(stored), decode(stored), stored.getModRevision());
    }

    private Listing<V> listing(KeyMap.Scan scan) {
        return new Listing<>(scan.entries().stream().map(this::entry).toList(), scan.revision());
    }

    private final class Decoder implements RangeWatch.SnapshotReceiver {
        private final MapListener<V> listener;

        Decoder(MapListener<V> listener) {
            this.listener = Objects.requireNonNull(listener, "listener");
        }

        @Override
        public void onSnapshot(KeyMap.Scan snapshot) {
            listener.onSnapshotPage(listing(snapshot), true, snapshot.rest() == null);
        }

        @Override
        public void onSnapshotPage(KeyMap.Scan page) {
            listener.onSnapshotPage(listing(page), false, page.rest() == null);
        }

        @Override
        public void onEvent(Event event) {
            KeyValue stored = event.getKv();
            Optional<V> value = event.getType() == Event.EventType.PUT ? Optional.of(decode(stored)) : Optional.empty();
            listener.onChange(new Change<>(keys.keyOf(stored), value, stored.getModRevision()));
        }

        @Override
        public void onEnd(Throwable cause) {
            listener.onError(cause);
        }
    }
}
