package com.example.store;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreStatus.State;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Serves the HTTP probes of {@code kubernetes.yaml}, if it is given a {@code host:port}. */
final class Probes implements AutoCloseable {
    private HttpServer server;

    Probes(FairleadStore store, Optional<String> address) throws IOException {
        if (address.isEmpty()) {
            return;
        }
        URI uri = URI.create("http://" + address.get());
        server = HttpServer.create(new InetSocketAddress(uri.getHost(), uri.getPort()), 0);
        serve("/ready", () -> store.status().state() == State.READY);
        // A restart does not help a member that only lacks a majority.
        serve("/live", () -> store.status().state() != State.STOPPED);
        server.start();
        System.out.println("probes: http://" + uri.getHost() + ":" + server.getAddress().getPort());
    }

    private void serve(String path, BooleanSupplier isHealthy) {
        server.createContext(path, exchange -> {
            exchange.sendResponseHeaders(isHealthy.getAsBoolean() ? 200 : 503, -1);
            exchange.close();
        });
    }

    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
        }
    }
}
