package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The second half of the key-value demo: services register under leases, a watcher discovers them, and a killed service
 * disappears even if the leader is killed at the same time.
 */
final class LeaseDemo {
    private static final long TIMEOUT_SECONDS = 30;

    /**
     * How late a lease may expire if its leader crashes, by docs/reference/guarantees.md: 0.5 s as always, 1.5 s and 1.125
     * election timeouts for the leader change, and 1 s for the crash.
     */
    private static final double GRACE_SECONDS = 3.2;

    private static final long RETRY_NANOS = 50_000_000;

    private final LocalCluster cluster;
    private final PrintStream out;
    /**
     * The service addresses that the watcher has seen, by name. Updated on its thread while holding this object's
     * lock.
     */
    private final Map<String, String> discovered = new ConcurrentHashMap<>();

    private long nextRevision;

    LeaseDemo(LocalCluster cluster, PrintStream out) {
        this.cluster = cluster;
        this.out = out;
    }

    void run(int leader) {
        List<Process> services = new ArrayList<>();
        Thread watcher = new Thread(() -> watchUntilInterrupted(leader), "watcher");
        watcher.start();
        try {
            services.add(startService("orders", "127.0.0.1:8081"));
            services.add(startService("payments", "127.0.0.1:8082"));
            await("both services to register", () -> discovered.size() == 2);
            out.printf("two services registered with leases; a watcher sees %s%n", describeDiscoveredServices());

            services.get(0).destroyForcibly();
            cluster.kill(leader);
            long killed = System.nanoTime();
            out.printf("killed the service orders and the leader, n%d, with SIGKILL%n", leader);
            await("the lease of orders to expire", () -> !discovered.containsKey("orders"));
            double seconds = (System.nanoTime() - killed) / 1e9;
            out.printf(
                    "orders expired after %.1f s (lease TTL %d s); payments is still registered at %s%n",
                    seconds, LeaseDemoService.TTL_SECONDS, discovered.get("payments"));
            if (seconds > LeaseDemoService.TTL_SECONDS + GRACE_SECONDS || discovered.size() != 1) {
                throw new LocalCluster.ClusterException(
                        "expected only payments to remain soon after the lease TTL; registered after " + seconds
                                + " s: " + describeDiscoveredServices());
            }
        } catch (IOException e) {
            throw new LocalCluster.ClusterException("cannot start a demo service: " + e.getMessage());
        } finally {
            watcher.interrupt();
            services.forEach(Process::destroyForcibly);
        }
        cluster.startMember(leader);
        cluster.awaitReady(leader);
    }

    private static Process startService(String name, String address) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(name, address));
        arguments.addAll(LocalCluster.clientUrls());
        return ServiceLauncher.start(LeaseDemoService.class, arguments);
    }

    private String describeDiscoveredServices() {
        StringBuilder text = new StringBuilder();
        discovered.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(service -> text.append(text.isEmpty() ? "" : " and ")
                        .append(service.getKey())
                        .append(" at ")
                        .append(service.getValue()));
        return text.toString();
    }

    private synchronized void await(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw new LocalCluster.ClusterException("timed out after " + TIMEOUT_SECONDS + " s waiting for "
                        + description + "; the watcher sees: " + describeDiscoveredServices());
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LocalCluster.ClusterException("interrupted");
            }
        }
    }

    private synchronized void onWatchResponse(WatchResponse response) {
        for (Event event : response.getEventsList()) {
            String name = event.getKv().getKey().toStringUtf8().substring(LeaseDemoService.PREFIX.length());
            if (event.getType() == Event.EventType.DELETE) {
                discovered.remove(name);
            } else {
                discovered.put(name, event.getKv().getValue().toStringUtf8());
            }
        }
        nextRevision = Math.max(nextRevision, response.getHeader().getRevision() + 1);
        notifyAll();
    }

    /** Starts at the given member, and resumes at the next one when it fails, without missing events. */
    private void watchUntilInterrupted(int firstMember) {
        for (int member = firstMember;
                !Thread.currentThread().isInterrupted();
                member = member % LocalCluster.SIZE + 1) {
            try (EtcdClient client = new EtcdClient(LocalCluster.clientPort(member), 1000)) {
                ClientStream<WatchResponse> watch = client.watchPrefix(LeaseDemoService.PREFIX, nextRevision);
                for (WatchResponse next = watch.awaitNextResponse(); next != null; next = watch.awaitNextResponse()) {
                    onWatchResponse(next);
                }
            } catch (CommandException e) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }
}
