package io.fairlead.quickstart;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A service instance of the registry demo. It responds to {@code /} with its ID, and to {@code /NAME} with the response
 * of an instance of the service NAME, which it looks up through the API that it registered with. Closing it drains and
 * deregisters the instance without failing a call.
 */
public final class RegistryDemoService implements AutoCloseable {
    static final int TTL_SECONDS = 5;

    /** How long to keep serving after draining, for callers that resolved this instance just before. */
    private static final long DRAIN_GRACE_MILLIS = 500;

    private static final int MAX_CALL_SECONDS = 1;

    private final RegistryClient registry;
    private final String id;
    private final ServiceCaller calls = new ServiceCaller();
    private final HttpServer server;
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService heartbeatScheduler = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> heartbeats;
    private boolean isLeaving;

    /** Starts the HTTP server, registers the instance and begins sending heartbeats. */
    RegistryDemoService(RegistryClient registry, String id) throws IOException {
        this.registry = registry;
        this.id = id;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(workers);
        server.createContext("/", this::handleRequest);
        server.start();
        registry.register(server.getAddress().getPort(), TTL_SECONDS);
        heartbeats = heartbeatScheduler.scheduleWithFixedDelay(this::sendHeartbeat, 1, 1, TimeUnit.SECONDS);
    }

    /**
     * Runs an instance with the arguments {@code rest|eureka SERVICE ID MEMBER...}, until it is stopped or its parent
     * process exits.
     */
    public static void main(String[] arguments) throws IOException {
        HttpApiClient members = RegistryClient.connect(List.of(arguments).subList(3, arguments.length));
        RegistryClient registry = arguments[0].equals("eureka")
                ? new EurekaRegistryClient(members, arguments[1], arguments[2])
                : new RestRegistryClient(members, arguments[1], arguments[2]);
        RegistryDemoService service = new RegistryDemoService(registry, arguments[2]);
        Runtime.getRuntime().addShutdownHook(new Thread(service::close, "deregister"));
        ProcessHandle.current().parent().ifPresent(parent -> parent.onExit().join());
        Runtime.getRuntime().halt(1);
    }

    private void handleRequest(HttpExchange exchange) throws IOException {
        String targetService = exchange.getRequestURI().getPath().substring(1);
        int status = 200;
        String text = id;
        if (!targetService.isEmpty()) {
            try {
                text = calls.get(registry.resolveInstance(targetService));
            } catch (IOException | CallException e) {
                status = 502;
                text = id + " cannot call " + targetService + ": " + e;
            }
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private synchronized void sendHeartbeat() {
        try {
            if (!registry.renew() && !isLeaving) {
                registry.register(server.getAddress().getPort(), TTL_SECONDS);
            }
        } catch (IOException | CallException e) {
            // No member responded. The next heartbeat tries again.
        }
    }

    /** Shuts down gracefully: drains the instance, completes in-flight calls and deregisters. */
    @Override
    public void close() {
        try {
            drain();
            TimeUnit.MILLISECONDS.sleep(DRAIN_GRACE_MILLIS);
            server.stop(MAX_CALL_SECONDS);
            registry.deregister();
        } catch (CallException e) {
            System.err.println(id + " cannot deregister and will expire instead: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            heartbeats.cancel(false);
            heartbeatScheduler.shutdown();
            workers.shutdown();
        }
    }

    /** Drains the instance, and keeps later heartbeats from registering it again. */
    private synchronized void drain() {
        isLeaving = true;
        registry.drain();
    }
}
