package io.fairlead.bench.store;

import io.fairlead.store.FairleadStore;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** An application's connection to lock servers, with default options. */
interface LockClient {
    /** Acquires and releases a lock. */
    interface Cycle {
        void run() throws Exception;
    }

    /** Returns the operation of one thread. */
    Cycle cycleOf(String name);

    void close();

    /** Connects to {@code fairlead} or {@code zookeeper}, and waits until it serves requests. */
    static LockClient connect(String product, String endpoints) throws InterruptedException {
        switch (product) {
            case "fairlead" -> {
                FairleadStore store = FairleadStore.connect(endpoints).open();
                store.awaitReady(Duration.ofMinutes(1));
                return new Fairlead(store);
            }
            case "zookeeper" -> {
                CuratorFramework curator =
                        CuratorFrameworkFactory.newClient(endpoints, new ExponentialBackoffRetry(1000, 3));
                curator.start();
                if (!curator.blockUntilConnected(1, TimeUnit.MINUTES)) {
                    throw new IllegalStateException("cannot connect to " + endpoints);
                }
                return new Curator(curator);
            }
            default -> throw new IllegalArgumentException("unknown product '" + product + "'; run 'bench locks'");
        }
    }

    /** The reentrant lock of {@code fairlead-store}, which corresponds to Curator's mutex. */
    record Fairlead(FairleadStore store) implements LockClient {
        @Override
        @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
        public Cycle cycleOf(String name) {
            Lock lock = store.reentrantLock(name);
            return () -> {
                lock.lock();
                lock.unlock();
            };
        }

        @Override
        public void close() {
            store.close();
        }
    }

    /** Curator's {@link InterProcessMutex}. */
    record Curator(CuratorFramework curator) implements LockClient {
        @Override
        public Cycle cycleOf(String name) {
            InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/" + name);
            return () -> {
                mutex.acquire();
                mutex.release();
            };
        }

        @Override
        public void close() {
            curator.close();
        }
    }
}
