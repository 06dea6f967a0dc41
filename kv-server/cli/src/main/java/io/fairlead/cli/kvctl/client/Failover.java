package io.fairlead.cli.kvctl.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The order in which endpoints are tried. The gRPC and HTTP clients of a command share it, so that a member that hangs
 * delays only the first request.
 *
 * <p><b>Threads:</b> any.
 */
public final class Failover {
    private static final int SOLE_ENDPOINT_ATTEMPTS = 3;

    private final List<Endpoint> endpoints;
    private volatile @Nullable Endpoint preferred;

    /** Sends a request to one member. */
    interface Attempt<A> {
        /** With {@code needsLeader}, a member without a leader should refuse at once, instead of waiting for one. */
        A sendTo(Endpoint endpoint, boolean needsLeader);
    }

    Failover(List<Endpoint> endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns all endpoints, starting with the one that has served last. */
    List<Endpoint> order() {
        Endpoint first = preferred;
        List<Endpoint> order = new ArrayList<>(endpoints);
        Collections.rotate(order, first == null ? 0 : -order.indexOf(first));
        return order;
    }

    /** Returns whether there is a choice, and no endpoint has been found to work yet. */
    boolean isUndecided() {
        return preferred == null && endpoints.size() > 1;
    }

    void prefer(Endpoint endpoint) {
        if (endpoints.contains(endpoint)) {
            preferred = endpoint;
        }
    }

    /** Queues another attempt after a timeout, because a single address may be a load balancer with one hung member. */
    void repeatSoleEndpoint(List<Endpoint> queue) {
        if (endpoints.size() == 1 && queue.size() < SOLE_ENDPOINT_ATTEMPTS) {
            queue.addAll(endpoints);
        }
    }

    void preferNext() {
        prefer(order().get(1 % endpoints.size()));
    }

    /**
     * Tries each member that has a leader. Those without one come last: they serve local reads, and wait for an election
     * otherwise.
     */
    <A> A run(boolean isIdempotent, Attempt<A> attempt) {
        Map<Endpoint, CallException> failures = new LinkedHashMap<>();
        CallException last = null;
        List<Endpoint> queue = order();
        for (int i = 0; i < queue.size(); i++) {
            Endpoint endpoint = queue.get(i);
            boolean needsLeader = i < endpoints.size();
            try {
                A response = attempt.sendTo(endpoint, needsLeader);
                prefer(endpoint);
                return response;
            } catch (CallException e) {
                if (!e.canFailOver(isIdempotent)) {
                    prefer(endpoint);
                    if (e.isUnavailableOrTimedOut()) {
                        preferNext();
                    }
                    throw e;
                }
                if (needsLeader && e.isNoLeader()) {
                    queue.add(endpoint);
                } else if (e.reason().equals("no response")) {
                    repeatSoleEndpoint(queue);
                }
                failures.put(endpoint, e);
                last = e;
            }
        }
        throw Objects.requireNonNull(last).among(failures.values());
    }
}
