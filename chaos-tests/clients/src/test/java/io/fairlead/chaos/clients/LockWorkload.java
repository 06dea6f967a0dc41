package io.fairlead.chaos.clients;

import static io.fairlead.chaos.clients.Deployment.HANG_GUARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that take one lock in turn and count under it, with a checker for overlaps, tokens and unknown outcomes. */
final class LockWorkload implements AutoCloseable {
    final List<String> violations = new CopyOnWriteArrayList<>();
    final AtomicLong increments = new AtomicLong();
    final AtomicLong unknownOutcomes = new AtomicLong();

    private final Map<String, FencedLock> lastHolders = new HashMap<>();
    private final List<CompletableFuture<Void>> workers = new ArrayList<>();
    private volatile boolean isClosed;

    void start(FairleadStore store) {
        workers.add(CompletableFuture.runAsync(
                () -> {
                    while (!isClosed) {
                        try (FencedLock lock = store.lock("busy")) {
                            check("busy", lock);
                            store.counter("count").incrementAndGet();
                            increments.incrementAndGet();
                        } catch (StoreException e) {
                            unknownOutcomes.addAndGet(e.isOutcomeUnknown() ? 1 : 0);
                            await().atMost(HANG_GUARD)
                                    .until(() ->
                                            isClosed || store.status().problem().isEmpty());
                        }
                    }
                },
                task -> new Thread(task).start()));
    }

    /** To be called as soon as a lock is acquired. */
    synchronized FencedLock check(String name, FencedLock acquired) {
        FencedLock previous = acquired.isHeld() ? lastHolders.put(name, acquired) : null;
        if (previous != null && (previous.isHeld() || previous.token() >= acquired.token())) {
            violations.add(name + ": " + acquired + " after " + previous);
        }
        return acquired;
    }

    void awaitProgress() {
        long target = increments.get() + 10;
        await().atMost(HANG_GUARD).until(() -> increments.get() >= target || !violations.isEmpty());
        assertThat(violations).isEmpty();
    }

    @Override
    public void close() {
        isClosed = true;
        workers.forEach(worker -> assertThat(worker).succeedsWithin(HANG_GUARD));
    }
}
