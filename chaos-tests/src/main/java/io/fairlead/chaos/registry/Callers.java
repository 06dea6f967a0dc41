package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Passes what the callers of a {@link Deployment} are offered to the two rules about it: every committed state, and the
 * responses to lookups through all APIs on all members. In some runs, an operator ends self-preservation.
 */
final class Callers {
    private static final List<String> SERVICES = List.of(Deployment.SERVICE, Deployment.NEIGHBOR);

    /** A member serves lookups from its own memory, which may lag for this long after a fault. */
    private static final long CATCH_UP = 2 * SECONDS;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final List<DeployedProcess> processes;
    private final DeadAddressChecker deadAddresses;
    private final CutOffChecker cutOff;
    private boolean endsSelfPreservation;

    Callers(ClientContext clients, List<DeployedProcess> processes) {
        this.clients = clients;
        this.processes = processes;
        run = clients.run();
        random = run.newRandomStream("callers");
        deadAddresses = new DeadAddressChecker(clients, processes);
        cutOff = new CutOffChecker(clients, processes);
        endsSelfPreservation = random.chance(0.25);
    }

    void start() {
        clients.instanceTracker().setRevisionListener(this::checkCommittedState);
        run.scheduleUnlessStopped(5 * SECONDS, this::lookUp);
    }

    /** Checks the committed state against the present state of the processes. Call it several times a second. */
    void checkCommittedState() {
        if (run.isStopped()) {
            return;
        }
        deadAddresses.update();
        cutOff.update();
        for (String service : SERVICES) {
            Set<String> addresses = new TreeSet<>();
            for (DeployedProcess process : processes) {
                if (process.isOffered() && process.identity().service().equals(service)) {
                    addresses.add(process.identity().address());
                }
            }
            Offer offer = new Offer("the committed state", service, addresses, run.now());
            deadAddresses.check(offer);
            cutOff.check(offer);
        }
    }

    private void lookUp() {
        run.scheduleUnlessStopped(random.between(200, 800) * MILLIS, this::lookUp);
        Api api = random.pick(List.of(Api.values()));
        String service = random.chance(0.75) ? Deployment.SERVICE : Deployment.NEIGHBOR;
        clients.calls().send(Lookup.request(api, Deployment.NAMESPACE, service), response -> {
            if (!run.isStopped()
                    && (response.isOk() || response.status() == 404)
                    && clients.stability().stableSince() + CATCH_UP < response.sentAt()) {
                onLookup(
                        api,
                        new Offer("a lookup by " + api, service, Lookup.addresses(api, response), response.sentAt()));
            }
        });
    }

    private void onLookup(Api api, Offer offer) {
        if (deadAddresses.check(offer)) {
            run.count("R14 lookups: " + api);
        }
        if (cutOff.check(offer)) {
            run.count("R15 lookups: " + api);
        }
        if (endsSelfPreservation && deadAddresses.includesLongDead(offer)) {
            clients.calls().send(new Request("GET", SelfPreservationOperator.PATH), state -> {
                if (endsSelfPreservation
                        && state.isOk()
                        && !state.json().path("namespaces").isEmpty()) {
                    endSelfPreservation(offer);
                }
            });
        }
    }

    private void endSelfPreservation(Offer seen) {
        endsSelfPreservation = false;
        cutOff.onOperatorEnds();
        clients.calls()
                .send(
                        new Request("DELETE", SelfPreservationOperator.PATH + "?namespace=" + Deployment.NAMESPACE),
                        response -> {
                            if (response.isOk()) {
                                deadAddresses.onOperatorEnded(seen);
                            }
                        });
    }
}
