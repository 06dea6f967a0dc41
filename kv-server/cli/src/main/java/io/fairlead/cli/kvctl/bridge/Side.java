package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore.Listing;
import io.fairlead.cli.kvctl.bridge.InstanceStore.Registration;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the instances of one side, sorts them into originals and copies, and decides whether the read can be believed.
 *
 * <p><b>Threads:</b> that of the {@link InstanceSync}; any for {@link #renew}.
 */
final class Side {
    /** A selected instance that this bridge has not written, with the values of its copy. */
    record Candidate(Instance instance, String serviceKey, String targetName, String mark, String loss) {}

    /**
     * One read. The maps are by {@linkplain Copies#identityIn identity}.
     *
     * @param foreignCopies the identities of the copies of other bridges
     * @param isDoubtful whether the side may have lost its registrations
     */
    record View(
            Map<String, Candidate> originals,
            Map<String, List<Registration>> copies,
            Set<String> foreignCopies,
            boolean isDoubtful) {}

    /** Of several originals with one address, the first is copied. */
    private static final Comparator<Candidate> PREFERRED = Comparator.<Candidate, Boolean>comparing(
                    one -> !one.instance().isAvailable())
            .thenComparing(Candidate::mark);

    final String name;
    final InstanceStore store;
    private final InstanceStore otherStore;
    private final boolean isPeer;
    private final Copies copies;
    private final ServiceSelection selection;
    private IdentityHashMap<Registration, Optional<Candidate>> candidates = new IdentityHashMap<>();
    private volatile List<Registration> ownCopies = List.of();
    private Set<String> expectedCopies = Set.of();
    private boolean isBelieved;

    Side(InstanceSync.Rules rules, boolean isPeer, InstanceStore store, InstanceStore otherStore) {
        this.name = isPeer ? rules.peerName() : rules.name();
        this.store = store;
        this.otherStore = otherStore;
        this.isPeer = isPeer;
        copies = new Copies(rules.name(), rules.peerName());
        selection = rules.selection();
    }

    /** Returns null if the read fails. */
    @Nullable View read(Round round, String namespace) {
        Listing listing;
        try {
            listing = store.read();
        } catch (RuntimeException e) {
            isBelieved = false;
            round.report(Finding.error("services of " + namespace + " at " + name, e));
            return null;
        }
        listing.findings().forEach(round::report);
        ownCopies = listing.registrations().stream()
                .filter(one -> copies.owns(one.instance()))
                .toList();
        Map<String, List<Registration>> own = ownCopies.stream()
                .collect(Collectors.groupingBy(one -> Copies.identityIn(Copies.markOf(one.instance()))));
        // An empty side is believed only if we have watched its last instance leave.
        isBelieved = !listing.registrations().isEmpty() || (isBelieved && listing.looksIntact());
        boolean hasLostCopies = own.isEmpty() && !expectedCopies.isEmpty();
        View view = new View(new HashMap<>(), own, new HashSet<>(), !isBelieved || hasLostCopies);
        addCandidates(listing, view);
        report(listing, round, namespace);
        return view;
    }

    private void addCandidates(Listing listing, View view) {
        IdentityHashMap<Registration, Optional<Candidate>> known = candidates;
        candidates = new IdentityHashMap<>(known.size());
        for (Registration one : listing.registrations()) {
            Optional<Candidate> found = known.computeIfAbsent(one, any -> candidateOf(one.instance()));
            candidates.put(one, found);
            found.ifPresent(candidate -> {
                String identity = Copies.identityIn(candidate.mark());
                if (Copies.isCopy(one.instance())) {
                    view.foreignCopies().add(identity);
                } else {
                    view.originals().merge(identity, candidate, (a, b) -> PREFERRED.compare(a, b) <= 0 ? a : b);
                }
            });
        }
    }

    private Optional<Candidate> candidateOf(Instance instance) {
        String target = copies.owns(instance) ? null : selection.targetName(instance, isPeer);
        if (target == null) {
            return Optional.empty();
        }
        String key = instance.group() + "\n" + (isPeer ? target : instance.service()).toLowerCase(Locale.ROOT);
        return Optional.of(new Candidate(
                instance, key, target, copies.markFor(instance, key, target), otherStore.lossOf(instance)));
    }

    private void report(Listing listing, Round round, String namespace) {
        List<Instance> originals = listing.registrations().stream()
                .map(Registration::instance)
                .filter(one -> !Copies.isCopy(one))
                .toList();
        round.countInstances(name, "original", originals.size());
        round.countInstances(name, "copy", ownCopies.size());
        if (isPeer) {
            originals.stream()
                    .collect(Collectors.groupingBy(one -> serviceLabel(namespace, one)))
                    .forEach((service, all) -> round.report(
                            Kind.REGISTERED,
                            service,
                            all.size() + " at " + name + " ("
                                    + all.stream().filter(Instance::isAvailable).count() + " available) such as "
                                    + Copies.addressOf(all.get(0))
                                    + (selection.targetName(all.get(0), true) == null ? "; not selected" : "")));
        }
    }

    static String serviceLabel(String namespace, Instance instance) {
        return namespace + "/" + (instance.group().equals(InstanceKey.DEFAULT_GROUP) ? "" : instance.group() + "/")
                + instance.service();
    }

    /** Notes the copies that a round leaves in place. If all of them vanish, originals may have vanished too. */
    void expect(Set<String> identities) {
        expectedCopies = identities;
    }

    /** Returns false if no copy is known, as before the first read. */
    boolean renew() {
        List<Registration> known = ownCopies;
        if (!known.isEmpty()) {
            store.renew(known);
        }
        return !known.isEmpty();
    }
}
