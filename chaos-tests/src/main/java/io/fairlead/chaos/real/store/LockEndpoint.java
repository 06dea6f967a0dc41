package io.fairlead.chaos.real.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreMap;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The application's lock holders or singleton tasks. A member keeps the lock that has its own name until it loses it,
 * and holds the others briefly. So whichever member a fault hits, it has a lock that others wait for. Thread-safe.
 */
final class LockEndpoint {
    static final String LOCK = "lock";
    static final String SINGLETON = "singleton";

    private static final Duration TRY_TIMEOUT = Duration.ofSeconds(3);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long BRIEF_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int SAMPLES_PER_RECORD = 25;

    /** A longer gap between two samples is a pause, which takes most of the 1 second that a holder has to react. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    private final FairleadStore store;
    private final StoreMap<Long> protectedData;
    private final String kind;
    private final String member;
    private final Path journal;
    private final Set<String> contested = ConcurrentHashMap.newKeySet();
    private final Map<String, FencedLock> lastAcquired = new ConcurrentHashMap<>();
    private volatile boolean isClosing;

    LockEndpoint(FairleadStore store, String kind, String member, Path dataDirectory) {
        this.store = store;
        this.protectedData = store.map(kind, Codec.LONG);
        this.kind = kind;
        this.member = member;
        this.journal = Hold.journal(dataDirectory, kind);
    }

    /** Writes a new key under the last acquisition of a lock, even a lost one. The first call starts to compete. */
    Map<String, ?> write(String name, String key) {
        if (contested.add(name)) {
            compete(name);
        }
        FencedLock lock = lastAcquired.get(name);
        if (lock == null
                || !store.transaction()
                        .ifHeld(lock)
                        .put(protectedData, key, lock.token())
                        .commit()) {
            return Map.of("done", false, "fence", 0, "revision", 0);
        }
        return Map.of(
                "done",
                true,
                "fence",
                lock.token(),
                "revision",
                protectedData.getEntry(key).orElseThrow().revision());
    }

    /** Keeps the locks that end with the store from counting as lost. */
    void prepareToClose() {
        isClosing = true;
    }

    private void compete(String name) {
        if (kind.equals(SINGLETON)) {
            var unused = store.runSingleton(
                    kind + "/" + name, lock -> hold(name, lock, Thread.currentThread()::isInterrupted));
        } else {
            new Thread(() -> acquireRepeatedly(name), "contender-" + name).start();
        }
    }

    private void acquireRepeatedly(String name) {
        while (!isClosing) {
            try (FencedLock lock = name.equals(member)
                    ? store.lock(kind + "/" + name)
                    : store.tryLock(kind + "/" + name, TRY_TIMEOUT).orElse(null)) {
                if (lock != null) {
                    CompletableFuture<Void> callback = lock.lost().thenRun(() -> {});
                    hold(name, lock, callback::isDone);
                }
            } catch (StoreException e) {
                LockSupport.parkNanos(BRIEF_HOLD_NANOS);
            }
        }
    }

    /** Holds a lock. The clock is read before the lock's state, so a delay never lengthens the recorded period. */
    private void hold(String name, FencedLock lock, BooleanSupplier isTold) {
        lastAcquired.put(name, lock);
        long from = System.nanoTime();
        if (!lock.isHeld()) {
            return;
        }
        long until = from;
        Hold.End end = Hold.End.OPEN;
        for (long sample = 0; end == Hold.End.OPEN; sample++) {
            if (sample % SAMPLES_PER_RECORD == 0) {
                append(new Hold(name, member, lock.token(), from, until, end));
            }
            LockSupport.parkNanos(SAMPLE_NANOS);
            long now = System.nanoTime();
            if (now - until > PAUSE_NANOS && !lock.isHeld()) {
                end = Hold.End.PAUSED;
            } else if (isTold.getAsBoolean()) {
                end = isClosing ? Hold.End.RELEASED : Hold.End.TOLD;
            } else {
                until = now;
                if (!name.equals(member) && now - from > BRIEF_HOLD_NANOS) {
                    end = Hold.End.RELEASED;
                }
            }
        }
        append(new Hold(name, member, lock.token(), from, until, end));
    }

    private void append(Hold hold) {
        // Unlike a channel, this stream works on an interrupted thread.
        try (OutputStream out = new FileOutputStream(journal.toFile(), true)) {
            out.write(hold.toLine().getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
