package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.Feature;
import java.util.HashMap;
import java.util.Map;

/** Polls the state of self-preservation, and checks that leader changes do not restart its maximum duration. */
final class SelfPreservationOperator {
    static final String PATH = "/registry/v1/brake";

    /** The time that publishing the state may take, and that each fault or leader change may add. */
    private static final long SLACK = 3 * SECONDS;

    private final ClientContext clients;
    private Map<String, Start> active = Map.of();
    private boolean isEnding;

    private record Start(long stableTime, int disruptions, long sinceMillis, boolean isRestart) {}

    SelfPreservationOperator(ClientContext clients) {
        this.clients = clients;
    }

    void start() {
        clients.run().schedule(SECONDS, this::start);
        if (clients.instanceTracker().countAwaitingDetection() > 0) {
            clients.calls().send(new Request("GET", PATH), this::onState);
        }
    }

    /** Ends self-preservation whenever it is active from now on. */
    void endFromNowOn() {
        isEnding = true;
    }

    private void onState(Response response) {
        if (!response.isOk()) {
            return;
        }
        StabilityTracker stability = clients.stability();
        Map<String, Start> current = new HashMap<>();
        for (JsonNode state : response.json().path("namespaces")) {
            String namespace = state.path("namespace").asText();
            long reported = state.path("activeSeconds").asLong() * SECONDS;
            // Only a fleet has a single cut. Otherwise, one period can follow another between two polls.
            String period = namespace.equals(RegistryWorkload.FLEET_NAMESPACE)
                            && reported < LossTracker.MAX_DURATION
                            && !clients.run().isStopped()
                    ? namespace
                    : namespace + state.path("sinceMillis");
            long since = state.path("sinceMillis").asLong();
            Start now = new Start(stability.stableTime(), stability.disruptions(), since, false);
            Start start = active.getOrDefault(period, now);
            // The time starts again once, if instances are kept for their services before their removal is due.
            if (start.sinceMillis != since
                    && !start.isRestart
                    && clients.run().supportsSince(Feature.SILENT_INSTANCES) != RunContext.NEVER) {
                start = new Start(now.stableTime, now.disruptions, since, true);
            }
            current.put(period, start);
            long duration = now.stableTime - start.stableTime;
            // The state stays published for up to one window while the instances are removed.
            if (reported > LossTracker.MAX_DURATION + LossTracker.WINDOW
                    || duration > reported + SLACK * (1 + now.disruptions - start.disruptions)) {
                clients.run().reportViolation(Rule.R11, state + " has lasted " + RunContext.formatTime(duration));
            }
        }
        active = current;
        if (isEnding && !active.isEmpty()) {
            clients.calls().send(new Request("DELETE", PATH), any -> {});
        }
    }
}
