package io.fairlead.store;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.Backend;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.proto.Compare;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes entries and counters of one store, if all conditions hold. Either all changes take effect at one
 * revision, or none does. The conditions see the state before the changes. Nothing is sent before {@link #commit}.
 *
 * <p>A transaction has at most 128 conditions, 128 changes and 3 MiB of keys and values, and changes each key at most
 * once. A method that would break these rules, or that is given a map or lock of another {@link FairleadStore}, throws
 * {@link IllegalArgumentException} and adds nothing.
 *
 * <p><b>Threads:</b> one at a time.
 */
public final class Transaction {
    private static final int MAX_OPERATIONS = 128;
    private static final int MAX_BYTES = 3 << 20;

    private final StoreBackend member;
    private final Calls calls;
    private final Supplier<CompletionStage<Long>> memberLease;
    private final List<Consumer<MapWrite>> conditions = new ArrayList<>();
    private final Map<ByteString, Edit> edits = new LinkedHashMap<>();
    private boolean needsMemberLease;
    private boolean needsUpgrade;
    private int bytes;

    /** A removal has no value, and a put that keeps the entry's lifetime has no lifetime. */
    private record Edit(
            ByteString key,
            @Nullable ByteString value,
            @Nullable Lifetime lifetime,
            boolean adds) {
        Edit(ByteString key, @Nullable ByteString value, @Nullable Lifetime lifetime) {
            this(key, value, lifetime, false);
        }

        void addTo(MapWrite write, long memberLease) {
            if (value == null) {
                write.remove(key);
            } else if (adds) {
                write.add(key, value);
            } else if (lifetime == null) {
                write.update(key, value);
            } else if (lifetime.seconds() > 0) {
                write.putExpiring(key, value, lifetime.seconds());
            } else {
                write.put(key, value, lifetime.equals(Lifetime.MEMBER) ? memberLease : 0);
            }
        }
    }

    Transaction(StoreBackend member, Calls calls, Supplier<CompletionStage<Long>> memberLease) {
        this.member = member;
        this.calls = calls;
        this.memberLease = memberLease;
    }

    /**
     * Requires that a key has no entry.
     *
     * @param map the map
     * @param key the key
     * @return this transaction
     */
    public Transaction ifAbsent(StoreMap<?> map, String key) {
        return require(MapWrite.hasRevision(storedKey(map, key), 0));
    }

    /**
     * Requires that a key has a value. The encoded values are compared.
     *
     * @param <V> the type of the value
     * @param map the map
     * @param key the key
     * @param expected the value
     * @return this transaction
     */
    public <V> Transaction ifValue(StoreMap<V> map, String key, V expected) {
        return require(MapWrite.hasValue(storedKey(map, key), map.encode(expected)));
    }

    /**
     * Requires that an entry has been neither written nor removed since it was read.
     *
     * @param <V> the type of the value
     * @param map the map
     * @param entry the entry that was read from the map
     * @return this transaction
     */
    public <V> Transaction ifUnchanged(StoreMap<V> map, Entry<V> entry) {
        return require(MapWrite.hasRevision(storedKey(map, entry.key()), entry.revision()));
    }

    /**
     * Requires that a lock is still held when the transaction is applied, so that a former holder cannot write.
     *
     * @param lock the lock
     * @return this transaction
     */
    public Transaction ifHeld(FencedLock lock) {
        requireOwn(lock.member(), "lock");
        return require(lock.heldCondition());
    }

    /**
     * Sets an entry, as {@link StoreMap#put} does.
     *
     * @param <V> the type of the value
     * @param map the map; the entry is permanent unless this is a view with a lifetime
     * @param key the key
     * @param value the value
     * @return this transaction
     */
    public <V> Transaction put(StoreMap<V> map, String key, V value) {
        Lifetime lifetime = map.lifetime();
        return add(
                key,
                new Edit(storedKey(map, key), map.encode(value), lifetime == null ? Lifetime.PERMANENT : lifetime));
    }

    /** Sets an entry that a condition requires to exist. It keeps its lifetime unless the view has one. */
    <V> Transaction update(StoreMap<V> map, String key, V value) {
        return add(key, new Edit(storedKey(map, key), map.encode(value), map.lifetime()));
    }

    /**
     * Removes an entry if it exists.
     *
     * @param map the map
     * @param key the key
     * @return this transaction
     */
    public Transaction remove(StoreMap<?> map, String key) {
        return add(key, new Edit(storedKey(map, key), null, null));
    }

    /**
     * Requires that a counter has a value. One that is not stored has 0.
     *
     * @param counter the counter
     * @param expected the value
     * @return this transaction
     */
    public Transaction ifValue(Counter counter, long expected) {
        require(MapWrite.hasValue(storedKey(counter), encode(expected)), MapWrite::requireCounter);
        needsUpgrade = true;
        return this;
    }

    /**
     * Adds to a counter. If the sum overflows, {@link #commit} changes nothing and throws an {@link ArithmeticException}.
     *
     * @param counter the counter
     * @param delta the number to add, which may be negative
     * @return this transaction
     */
    public Transaction add(Counter counter, long delta) {
        add(counter.name(), new Edit(storedKey(counter), encode(delta), null, true));
        needsUpgrade = true;
        return this;
    }

    /**
     * Sets a counter.
     *
     * @param counter the counter
     * @param value the new value
     * @return this transaction
     */
    public Transaction set(Counter counter, long value) {
        return add(counter.name(), new Edit(storedKey(counter), encode(value), Lifetime.PERMANENT));
    }

    /**
     * Removes a counter, which is then 0.
     *
     * @param counter the counter
     * @return this transaction
     */
    public Transaction remove(Counter counter) {
        return add(counter.name(), new Edit(storedKey(counter), null, null));
    }

    /**
     * Applies the transaction. Each call is a new attempt, which checks the conditions again.
     *
     * @return whether the conditions held; if not, nothing has changed
     * @throws StoreException if the write fails; it says whether the outcome is unknown
     */
    public boolean commit() {
        return submit(MapWrite.Outcome::succeeded).await();
    }

    /** {@return a future for the result of {@link #commit}} */
    public CompletableFuture<Boolean> commitAsync() {
        return submit(MapWrite.Outcome::succeeded).async();
    }

    <R> Operation<?, R> submit(Function<MapWrite.Outcome, R> finish) {
        MapWrite write = new MapWrite(member);
        conditions.forEach(condition -> condition.accept(write));
        boolean awaitsUpgrade = needsUpgrade;
        List<Edit> submitted = List.copyOf(edits.values());
        Function<Long, CompletionStage<MapWrite.Outcome>> send = lease -> {
            submitted.forEach(edit -> edit.addTo(write, lease));
            return awaitsUpgrade
                    ? member.whenUpgraded().thenCompose(upgraded -> write.commitWithEntryLeases())
                    : write.commitWithEntryLeases();
        };
        return new Operation<>(
                calls, needsMemberLease ? memberLease.get().thenCompose(send) : send.apply(0L), true, finish);
    }

    private ByteString storedKey(StoreMap<?> map, String key) {
        requireOwn(map.keys().member(), "map");
        return map.keys().storedKey(key);
    }

    private ByteString storedKey(Counter counter) {
        requireOwn(counter.stored().member(), "counter");
        return counter.stored().prefix();
    }

    private static ByteString encode(long number) {
        return ByteString.copyFrom(Codec.LONG.encode(number));
    }

    private void requireOwn(Backend owner, String what) {
        if (!owner.equals(member)) {
            throw new IllegalArgumentException("the " + what + " belongs to another store than the transaction");
        }
    }

    private Transaction require(Compare condition) {
        return require(condition, MapWrite::require);
    }

    private Transaction require(Compare condition, BiConsumer<MapWrite, Compare> addTo) {
        reserve(
                conditions.size(),
                "conditions",
                condition.getKey().size() + condition.getValue().size());
        conditions.add(write -> addTo.accept(write, condition));
        return this;
    }

    private Transaction add(String key, Edit edit) {
        if (edits.containsKey(edit.key())) {
            throw new IllegalArgumentException("the transaction already changes the key \"" + key + "\"");
        }
        ByteString value = edit.value();
        reserve(edits.size(), "changes", edit.key().size() + (value == null ? 0 : value.size()));
        edits.put(edit.key(), edit);
        needsMemberLease |= Lifetime.MEMBER.equals(edit.lifetime());
        return this;
    }

    private void reserve(int count, String what, int size) {
        if (count == MAX_OPERATIONS) {
            throw new IllegalArgumentException("a transaction can have at most " + MAX_OPERATIONS + " " + what);
        }
        if (bytes + size > MAX_BYTES) {
            throw new IllegalArgumentException("the transaction would have " + (bytes + size)
                    + " bytes of keys and values; the limit is " + MAX_BYTES);
        }
        bytes += size;
    }
}
