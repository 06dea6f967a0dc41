package io.fairlead.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The registry demo: services that are registered through two different APIs call each other, and no call fails during
 * an upgrade and the loss of the leader.
 */
final class RegistryDemo {
    private static final long TIMEOUT_SECONDS = 30;
    private static final long POLL_NANOS = 50_000_000;
    private static final int ENOUGH_CALLS = 100;

    private final LocalCluster cluster;
    private final PrintStream out;
    private final HttpApiClient members = RegistryClient.connect(LocalCluster.clientUrls());
    private final List<Process> services = new ArrayList<>();

    RegistryDemo(LocalCluster cluster, PrintStream out) {
        this.cluster = cluster;
        this.out = out;
    }

    void run() {
        try {
            await(
                    "the instances of an earlier demo to expire",
                    () -> instanceCount("orders") + instanceCount("payments") == 0);
            Process orders = startService("rest", "orders", "orders-1");
            Process payments = startService("eureka", "payments", "payments-1");
            await("both services to register", () -> instanceCount("orders") == 1 && instanceCount("payments") == 1);
            out.println("orders-1 registered through the native REST API, payments-1 through the Eureka API");
            long begin = fetchJson("/registry/v1/services/orders/instances/orders-1")
                    .path("revision")
                    .asLong();
            upgradeServiceUnderTraffic(orders);
            killServiceAndAwaitExpiry(payments);
            printDeregistrations(begin);
        } catch (IOException | CallException e) {
            throw new LocalCluster.ClusterException("the demo failed: " + e.getMessage());
        } finally {
            MemberProcess.stopAll(services, LocalCluster.STOP_TIMEOUT);
        }
    }

    private void upgradeServiceUnderTraffic(Process orders) throws IOException {
        TrafficGenerator ordersToPayments = new TrafficGenerator(members, "orders", "payments");
        TrafficGenerator paymentsToOrders = new TrafficGenerator(members, "payments", "orders");
        out.printf(
                "orders discovered payments and called %s; payments discovered orders and called %s%n",
                ordersToPayments.callServiceOnce(), paymentsToOrders.callServiceOnce());
        ordersToPayments.start();
        paymentsToOrders.start();
        startService("rest", "orders", "orders-2");
        await("a response from orders-2", () -> paymentsToOrders.responseCount("orders-2") > 0);
        out.println("the services now call each other continuously; orders-2 has started and also receives calls");

        int leader = cluster.findLeader();
        cluster.kill(leader);
        long killed = System.nanoTime();
        orders.destroy();
        out.printf("killed the leader, n%d, with SIGKILL, and began a graceful shutdown of orders-1%n", leader);
        await("orders-1 to exit", () -> !orders.isAlive());
        out.printf("orders-1 drained and deregistered after %.1f s%n", secondsSince(killed));
        int responsesBefore = paymentsToOrders.responseCount("orders-2");
        await(
                "more responses from orders-2",
                () -> paymentsToOrders.responseCount("orders-2") >= responsesBefore + ENOUGH_CALLS);
        ordersToPayments.stop();
        paymentsToOrders.stop();
        out.printf("  %s%n  %s%n", ordersToPayments, paymentsToOrders);
        if (!ordersToPayments.failures().isEmpty()
                || !paymentsToOrders.failures().isEmpty()) {
            throw new LocalCluster.ClusterException(
                    "calls between the services failed: " + ordersToPayments.failures() + paymentsToOrders.failures());
        }
        cluster.startMember(leader);
        cluster.awaitReady(leader);
        out.printf("n%d restarted; the leader is now n%d%n", leader, cluster.findLeader());
    }

    private void killServiceAndAwaitExpiry(Process payments) {
        payments.destroyForcibly();
        long killed = System.nanoTime();
        await("payments-1 to expire", () -> instanceCount("payments") == 0);
        out.printf(
                "killed payments-1 with SIGKILL: its registration expired after %.1f s (lease TTL %d s)%n",
                secondsSince(killed), RegistryDemoService.TTL_SECONDS);
    }

    private void printDeregistrations(long begin) {
        out.println("deregistrations in the registry's event history (time, instance, reason):");
        for (JsonNode event : fetchJson("/registry/v1/events?from=" + begin).path("events")) {
            if (event.path("kind").asText().equals("left")) {
                out.printf(
                        "  %tT  %-10s  %s%n",
                        event.path("atMillis").asLong(),
                        event.path("instance").path("id").asText(),
                        event.path("why").asText());
            }
        }
    }

    private Process startService(String protocol, String service, String id) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(protocol, service, id));
        arguments.addAll(LocalCluster.clientUrls());
        Process process = ServiceLauncher.start(RegistryDemoService.class, arguments);
        services.add(process);
        return process;
    }

    private JsonNode fetchJson(String path) {
        return members.send("GET", path, null);
    }

    /** Returns the number of registered instances of a service. */
    private int instanceCount(String service) {
        return fetchJson("/registry/v1/services/" + service).path("instances").size();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static void await(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new LocalCluster.ClusterException(
                        "timed out after " + TIMEOUT_SECONDS + " s waiting for " + description);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
