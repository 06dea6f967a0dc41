package io.fairlead.store;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.KeyValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A replicated 64-bit counter that starts at 0. All operations are linearizable. An addition is one log entry, however
 * many members add at the same time. Operations fail with a {@link StoreException}, as those of a {@link StoreMap} do.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class Counter {
    private final Calls calls;
    private final KeyMap stored;
    private final String name;
    private final Supplier<Transaction> transactions;

    Counter(StoreBackend member, Calls calls, Supplier<Transaction> transactions, String name) {
        this.transactions = transactions;
        this.calls = calls;
        this.stored = new KeyMap(member, member.layout.prefixOf(KeyLayout.Kind.COUNTER, name), 0, true);
        this.name = name;
    }

    /** {@return the current value} */
    public long get() {
        return read().await();
    }

    /** {@return a future for the result of {@link #get}} */
    public CompletableFuture<Long> getAsync() {
        return read().async();
    }

    /**
     * Adds a number.
     *
     * @param delta the number to add, which may be negative
     * @return the new value
     * @throws ArithmeticException if the sum does not fit into a long; the counter is then unchanged
     */
    public long addAndGet(long delta) {
        return add(delta).await();
    }

    /**
     * {@return a future for the result of {@link #addAndGet}}
     *
     * @param delta the number to add, which may be negative
     */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return add(delta).async();
    }

    /**
     * Adds 1, as {@link #addAndGet} does.
     *
     * @return the new value
     */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** {@return a future for the result of {@link #incrementAndGet}} */
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /**
     * Sets the value.
     *
     * @param value the new value
     */
    public void set(long value) {
        transactions.get().set(this, value).submit(MapWrite.Outcome::succeeded).await();
    }

    /**
     * {@return a future for the result of {@link #set}}
     *
     * @param value the new value
     */
    public CompletableFuture<Void> setAsync(long value) {
        return transactions
                .get()
                .set(this, value)
                .submit(MapWrite.Outcome::succeeded)
                .async()
                .thenAccept(done -> {});
    }

    /**
     * Sets the value if it is the expected one.
     *
     * @param expected the value that the counter must have
     * @param value the new value
     * @return whether the value was set
     */
    public boolean compareAndSet(long expected, long value) {
        return transactions
                .get()
                .ifValue(this, expected)
                .set(this, value)
                .submit(MapWrite.Outcome::succeeded)
                .await();
    }

    /**
     * {@return a future for the result of {@link #compareAndSet}}
     *
     * @param expected the value that the counter must have
     * @param value the new value
     */
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        return transactions
                .get()
                .ifValue(this, expected)
                .set(this, value)
                .submit(MapWrite.Outcome::succeeded)
                .async();
    }

    /**
     * Removes the counter, so that it takes no space and is 0 again.
     *
     * @return whether it was stored
     */
    public boolean remove() {
        return transactions.get().remove(this).submit(MapWrite.Outcome::removed).await();
    }

    /**
     * {@return a future for the result of {@link #remove}}
     */
    public CompletableFuture<Boolean> removeAsync() {
        return transactions.get().remove(this).submit(MapWrite.Outcome::removed).async();
    }

    KeyMap stored() {
        return stored;
    }

    String name() {
        return name;
    }

    static CompletionStage<SortedMap<String, Long>> readAll(StoreBackend member) {
        KeyMap keys = new KeyMap(member, member.layout.prefixOf(KeyLayout.Kind.COUNTER), 0, true);
        return keys.list(keys.range(""))
                .thenApplyAsync(
                        scan -> {
                            SortedMap<String, Long> values = new TreeMap<>();
                            for (KeyValue entry : scan.entries()) {
                                member.layout
                                        .parse(entry.getKey())
                                        .ifPresent(parsed -> values.put(
                                                parsed.name(),
                                                Codec.LONG.decode(
                                                        entry.getValue().toByteArray())));
                            }
                            return Collections.unmodifiableSortedMap(values);
                        },
                        member.callbacks());
    }

    private Operation<?, Long> read() {
        return new Operation<>(
                calls,
                stored.get(""),
                false,
                found -> found.map(entry -> Codec.LONG.decode(entry.getValue().toByteArray()))
                        .orElse(0L));
    }

    private Operation<?, Long> add(long delta) {
        AddRequest request =
                AddRequest.newBuilder().setKey(stored.prefix()).setDelta(delta).build();
        return new Operation<>(calls, stored.member().write(KvCommand.Kind.ADD, request), true, result -> {
            if (result.isError()) {
                throw stored.member().toException(result);
            }
            if (result.body().length == 0) {
                throw new ArithmeticException("adding " + delta + " would overflow the counter \"" + name + "\"");
            }
            return Codec.LONG.decode(result.body());
        });
    }
}
