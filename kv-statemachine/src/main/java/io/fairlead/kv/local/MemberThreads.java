package io.fairlead.kv.local;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates the daemon threads of a local member, and waits for them to end. <b>Threads:</b> any. */
final class MemberThreads {
    private final String prefix;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    MemberThreads(String prefix) {
        this.prefix = prefix;
    }

    ThreadFactory factory(String name) {
        AtomicInteger count = new AtomicInteger();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
            // Threads start on demand, and must inherit nothing from the caller that happens to need one.
            Thread thread = new Thread(null, task, prefix + name + "-" + count.getAndIncrement(), 0, false);
            thread.setContextClassLoader(loader);
            thread.setDaemon(true);
            threads.add(thread);
            return thread;
        };
    }

    /** Lets the threads of a pool end when they are idle. Unlike after a shutdown, it still runs later tasks. */
    static void endWhenIdle(ThreadPoolExecutor pool) {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        pool.allowCoreThreadTimeOut(true);
    }

    /** Waits until all threads but the caller have ended, or the timeout has elapsed. */
    void join(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            for (Optional<Thread> next = anyOther();
                    next.isPresent() && deadline - System.nanoTime() > 0;
                    next = anyOther()) {
                TimeUnit.NANOSECONDS.timedJoin(next.get(), deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts all threads but the caller and the exempt ones. */
    void interrupt(Set<Thread> exempt) {
        threads.stream()
                .filter(thread -> !thread.equals(Thread.currentThread()) && !exempt.contains(thread))
                .forEach(Thread::interrupt);
    }

    private Optional<Thread> anyOther() {
        return threads.stream()
                .filter(thread -> thread.isAlive() && !thread.equals(Thread.currentThread()))
                .findAny();
    }
}
