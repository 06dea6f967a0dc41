package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore.Registration;
import io.fairlead.cli.kvctl.bridge.Side.Candidate;
import io.fairlead.cli.kvctl.bridge.Side.View;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the available instances of one namespace both ways. All that must survive a restart is in the copies. */
public final class InstanceSync {
    /** The time that clients get to register again after their registry has lost them. */
    static final Duration RECOVERY_TIME = Duration.ofMinutes(1);

    /** A large first copy is split into rounds, so that it does not hold up removals. */
    private static final Duration PUT_TIME_PER_ROUND = Duration.ofSeconds(2);

    private static final int MIN_PUTS_PER_ROUND = 100;

    /**
     * The options that all namespaces share.
     *
     * @param prefersLocal whether a side gets copies of a service only while it has no available original
     */
    public record Rules(
            String name, String peerName, ServiceSelection selection, boolean prefersLocal, Duration copyTtl) {}

    private final Rules rules;
    private final String namespace;
    private final Side local;
    private final Side peer;
    private final Flow inbound;
    private final Flow outbound;
    private final LongSupplier nanoClock;
    private final Parallel parallel;
    private volatile boolean hasDubboApplications;

    public InstanceSync(
            Rules rules,
            String namespace,
            InstanceStore localStore,
            InstanceStore peerStore,
            LongSupplier nanoClock,
            Parallel parallel) {
        this.rules = rules;
        this.namespace = namespace;
        this.nanoClock = nanoClock;
        this.parallel = parallel;
        local = new Side(rules, false, localStore, peerStore);
        peer = new Side(rules, true, peerStore, localStore);
        inbound = new Flow(peer, local);
        outbound = new Flow(local, peer);
    }

    public Task comparison() {
        return new Task("services of " + namespace, Duration.ofMillis(500), this::compare);
    }

    /** Each side is renewed on its own, so that its copies stay while the other side does not respond. */
    public List<Task> renewals() {
        return Stream.of(local, peer)
                .map(side -> new Task(
                        "copies of " + namespace + " at " + side.name, Duration.ofSeconds(1), new Consumer<>() {
                            private long dueNanos = nanoClock.getAsLong();

                            @Override
                            public void accept(Round round) {
                                side.store.keepAlive();
                                long now = nanoClock.getAsLong();
                                if (now - dueNanos >= 0 && side.renew()) {
                                    dueNanos = now + rules.copyTtl().toNanos() / 5;
                                }
                            }
                        }))
                .toList();
    }

    public boolean hasDubboApplications() {
        return hasDubboApplications;
    }

    private void compare(Round round) {
        View atPeer = peer.read(round, namespace);
        View atLocal = local.read(round, namespace);
        if (atPeer == null || atLocal == null) {
            return;
        }
        hasDubboApplications = Stream.of(atPeer, atLocal)
                .flatMap(view -> view.originals().values().stream())
                .anyMatch(one -> InstanceMapping.isDubboApplication(one.instance()));
        inbound.run(round, atPeer, atLocal);
        outbound.run(round, atLocal, atPeer);
    }

    /** One of the two directions. */
    private final class Flow {
        private final Side source;
        private final Side target;

        /** Until when a copy stays although its original is missing, by identity. */
        private final Map<String, Long> heldUntilNanos = new HashMap<>();

        /** These marks are tried last, so that they cannot use up the writes of every round. */
        private final Set<String> rejected = ConcurrentHashMap.newKeySet();

        Flow(Side source, Side target) {
            this.source = source;
            this.target = target;
        }

        void run(Round round, View from, View to) {
            updateHolds(from, to);
            Map<String, Candidate> missing = wanted(round, from, to);
            Map<String, Registration> kept = new HashMap<>();
            List<Registration> surplus = new ArrayList<>();
            to.copies().forEach((identity, copies) -> {
                Candidate original = missing.get(identity);
                if (original == null && !heldUntilNanos.containsKey(identity)) {
                    surplus.addAll(copies);
                    return;
                }
                Optional<Registration> current = copies.stream()
                        .filter(copy -> original != null
                                && copy.isRenewable()
                                && Copies.markOf(copy.instance()).equals(original.mark()))
                        .findFirst();
                Registration best = current.orElse(copies.get(0));
                kept.put(identity, best);
                copies.stream().filter(copy -> !copy.equals(best)).forEach(surplus::add);
                if (current.isPresent()) {
                    missing.remove(identity);
                    if (!best.instance().isAvailable()) {
                        round.report(
                                Kind.DIFFERS,
                                label(best.instance()),
                                "only its copy at " + target.name + " is unavailable");
                    }
                } else if (original == null) {
                    round.report(
                            Kind.DIFFERS,
                            label(best.instance()),
                            "kept at " + target.name + ", because " + source.name + " may have lost its registrations");
                }
            });
            target.expect(kept.keySet());
            try {
                // In this order, a service whose instances were replaced is never empty.
                put(round, missing.values(), kept);
                parallel.forEach(
                        surplus,
                        copy -> round.write(
                                label(copy.instance()),
                                "remove the copy from " + target.name,
                                () -> target.store.remove(copy)));
            } catch (RuntimeException e) {
                round.report(Finding.error("services of " + namespace + " at " + target.name, e));
            }
        }

        private void updateHolds(View from, View to) {
            long now = nanoClock.getAsLong();
            if (from.isDoubtful()) {
                to.copies().keySet().forEach(identity -> heldUntilNanos.put(identity, now + RECOVERY_TIME.toNanos()));
            }
            heldUntilNanos
                    .entrySet()
                    .removeIf(hold -> now - hold.getValue() >= 0
                            || from.originals().containsKey(hold.getKey())
                            || to.originals().containsKey(hold.getKey()));
        }

        /** The originals that should have a copy, by identity. */
        private Map<String, Candidate> wanted(Round round, View from, View to) {
            Set<String> servedLocally = !rules.prefersLocal()
                    ? Set.of()
                    : to.originals().values().stream()
                            .filter(one -> one.instance().isLive())
                            .map(Candidate::serviceKey)
                            .collect(Collectors.toSet());
            Map<String, Candidate> wanted = new HashMap<>();
            Set<Finding> losses = new HashSet<>();
            from.originals().forEach((identity, original) -> {
                if (!original.instance().isAvailable()
                        || servedLocally.contains(original.serviceKey())
                        || (to.foreignCopies().contains(identity)
                                && !to.copies().containsKey(identity))) {
                    return;
                }
                Candidate rival = to.originals().get(identity);
                if (rival == null || isLeftOver(rival.instance())) {
                    wanted.put(identity, original);
                    if (!original.loss().isEmpty()) {
                        losses.add(new Finding(
                                Kind.NOTE, Side.serviceLabel(namespace, original.instance()), original.loss()));
                    }
                } else if (!rival.instance().isAvailable()) {
                    round.report(
                            Kind.DIFFERS,
                            label(original.instance()),
                            "registered on both sides, and unavailable at " + target.name);
                }
            });
            losses.forEach(round::report);
            return wanted;
        }

        /** A process that has moved can leave an unhealthy registration, which must not hide it. A drain must. */
        private boolean isLeftOver(Instance rival) {
            return !rival.isAvailable() && !rival.wasTakenOutOfService() && !target.store.identifiesByAddress();
        }

        private void put(Round round, Collection<Candidate> missing, Map<String, Registration> previous) {
            rejected.retainAll(missing.stream().map(Candidate::mark).collect(Collectors.toSet()));
            List<Candidate> batch = missing.stream()
                    .sorted(Comparator.comparing(one -> rejected.contains(one.mark())))
                    .toList();
            long deadline = nanoClock.getAsLong() + PUT_TIME_PER_ROUND.toNanos();
            AtomicInteger started = new AtomicInteger();
            parallel.forEach(batch, one -> {
                if (started.incrementAndGet() > MIN_PUTS_PER_ROUND && nanoClock.getAsLong() - deadline > 0) {
                    round.report(Kind.DIFFERS, label(one.instance()), "copy to " + target.name);
                    return;
                }
                Runnable put = () -> target.store.put(
                        Copies.copyOf(one.instance(), one.targetName(), source.name, one.mark()),
                        previous.get(Copies.identityIn(one.mark())));
                if (!round.write(label(one.instance()), "copy to " + target.name, put)) {
                    rejected.add(one.mark());
                }
            });
        }

        private String label(Instance instance) {
            return Side.serviceLabel(namespace, instance) + " " + Copies.addressOf(instance);
        }
    }
}
