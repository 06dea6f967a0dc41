package io.fairlead.client;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The registrations of a client, their heartbeat thread and their shutdown hook. <b>Threads:</b> any. */
final class Registrations implements AutoCloseable {
    private final Members members;
    private final List<String> endpoints;
    private final boolean deregistersOnExit;
    private final Worker worker = new Worker("heartbeats");
    private final List<Registration> open = new CopyOnWriteArrayList<>();
    private @Nullable Thread shutdownHook;
    private boolean isClosed;

    Registrations(Members members, List<String> endpoints, boolean deregistersOnExit) {
        this.members = members;
        this.endpoints = endpoints;
        this.deregistersOnExit = deregistersOnExit;
    }

    synchronized Registration register(InstanceSpec spec) {
        if (isClosed) {
            throw new IllegalStateException("the client is closed");
        }
        String host = spec.host.isEmpty() ? localAddress() : spec.host;
        Registration registration = new Registration(spec, host, members, worker, open::remove);
        registration.start();
        open.add(registration);
        if (deregistersOnExit && shutdownHook == null) {
            shutdownHook = new Thread(this::closeAll, "fairlead-client-shutdown");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
        }
        return registration;
    }

    /** The source address of the route to a member. Connecting a UDP socket sends nothing. */
    private String localAddress() {
        for (String endpoint : endpoints) {
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(new InetSocketAddress(InetAddress.getByName(Endpoints.hostOf(endpoint)), 1));
                if (!socket.getLocalAddress().isAnyLocalAddress()) {
                    return socket.getLocalAddress().getHostAddress();
                }
            } catch (IOException e) {
                // Another member's name may resolve.
            }
        }
        try {
            // During an outage the members' names may not resolve.
            return InetAddress.getLocalHost().getHostAddress();
        } catch (IOException e) {
            throw new FairleadException(
                    FairleadException.Reason.UNAVAILABLE,
                    "cannot find a route to " + endpoints + " or this machine's address: set the instance's host");
        }
    }

    void refresh() {
        open.forEach(Registration::refresh);
    }

    /** All instances share one drain time. */
    private void closeAll() {
        open.forEach(Registration::startDraining);
        open.forEach(Registration::close);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeAll();
        worker.close();
        try {
            if (shutdownHook != null) {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            }
        } catch (IllegalStateException e) {
            // The JVM is exiting, and the hook has nothing left to do.
        }
    }
}
