package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.await;
import static io.fairlead.chaos.real.Requests.sendAndParseJson;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;

/** Writes numbered keys through all running members during the procedures, and checks which of them survive. */
final class ConcurrentWriters implements AutoCloseable {
    private static final int THREADS = 3;
    private static final int PAUSE_MILLIS = 100;
    private static final String PREFIX = "load/";

    /**
     * What a copy of the store contains. Writes that were in progress when it was made are in neither set.
     *
     * @param next the first write that started after the copy was made
     */
    record Copy(Set<Integer> present, Set<Integer> absent, int next) {}

    /** A part of a procedure. */
    interface Action {
        void run() throws Exception;
    }

    private final Installation cluster;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS);
    /** Each write holds the read lock, so the write lock pauses them. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);

    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Set<Integer> present = ConcurrentHashMap.newKeySet();
    private final Set<Integer> absent = new HashSet<>();

    ConcurrentWriters(Installation cluster) {
        this.cluster = cluster;
    }

    void start() {
        for (int i = 0; i < THREADS; i++) {
            var unused = threads.scheduleWithFixedDelay(this::write, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void write() {
        lock.readLock().lock();
        try {
            List<Member> running = cluster.runningMembers();
            int number = next.getAndIncrement();
            if (!running.isEmpty()
                    && Requests.isAcknowledged(
                            running.get(number % running.size()), "PUT /v1/kv/" + PREFIX + number + " x")) {
                present.add(number);
                acknowledged.incrementAndGet();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.readLock().unlock();
        }
    }

    void whilePaused(Action action) throws Exception {
        lock.writeLock().lock();
        try {
            action.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Lets a member catch up, and runs an action that copies its store. The writes continue meanwhile. */
    Copy copyOf(Member member, Action copy) throws Exception {
        Set<Integer> before = Set.copyOf(present);
        assertSurvived(member, before);
        copy.run();
        return new Copy(before, Set.copyOf(absent), next.get());
    }

    /** Expects the contents of a copy from now on. All members must be down. */
    void resetTo(Copy copy) throws Exception {
        whilePaused(() -> {
            present.clear();
            present.addAll(copy.present());
            absent.clear();
            absent.addAll(copy.absent());
            IntStream.range(copy.next(), next.get()).forEach(absent::add);
        });
    }

    /** Checks that writes succeed, and that each running member has all that it must have, and none that were undone. */
    void verifyAllMembers() throws IOException, InterruptedException {
        int before = acknowledged.get();
        await("a concurrent write").until(() -> acknowledged.get() > before);
        for (Member member : cluster.runningMembers()) {
            assertSurvived(member, Set.copyOf(present));
        }
    }

    private void assertSurvived(Member member, Set<Integer> expected) throws IOException, InterruptedException {
        Set<Integer> found = new HashSet<>();
        sendAndParseJson(member, "GET /v1/kv/" + PREFIX + "?keys&consistent")
                .forEach(key -> found.add(Integer.valueOf(key.asText().substring(PREFIX.length()))));
        assertThat(expected.stream().filter(number -> !found.contains(number)))
                .as("acknowledged writes that %s has lost", member)
                .isEmpty();
        assertThat(found.stream().filter(absent::contains))
                .as("writes after the restored backup that %s has", member)
                .isEmpty();
        present.addAll(found); // A write with an unknown outcome must stay once it has been read.
    }

    int acknowledgedWrites() {
        return acknowledged.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
