package io.fairlead.store;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.proto.AddRequest;
import java.util.concurrent.CompletableFuture;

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

    Counter(LocalMember member, Calls calls, String name) {
        this.calls = calls;
        this.stored = new KeyMap(member, Names.prefix('c', name), 0, true);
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
