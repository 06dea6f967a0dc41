package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvStore;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the sessions whose check has become critical or was removed, or whose node was removed. Every member does this,
 * and needs no fencing token: a failure that was committed after a session began stays a reason to end it.
 *
 * <p><b>Threads:</b> any. One round runs at a time; the monitor guards the work that waits for the next.
 */
final class SessionInvalidator {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /** When more records fail at once, it is cheaper to review all bindings. */
    private static final int MAX_PREFIXES = 256;

    private final Replica replica;
    private final Registry registry;
    private final ConsulSessionStore sessions;
    private final Worker worker;

    /** The prefixes of the {@link KvLayout#BINDINGS} that the next round reviews. */
    private final NavigableSet<String> suspects = new TreeSet<>();

    /** Completes after the last round that has been planned. It never fails. */
    private CompletionStage<?> lastRound = completedFuture(true);

    /** Why a round has failed since the last retry began. */
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    SessionInvalidator(Replica replica, Registry registry, ConsulSessionStore sessions, Worker worker) {
        this.replica = replica;
        this.registry = registry;
        this.sessions = sessions;
        this.worker = worker;
    }

    void start(LeaderJobs jobs) {
        registry.addListener(this::onEvents);
        registry.addNodeListener(this::onEvents);
        review(KvLayout.BINDINGS);
        jobs.everyOnAllMembers(RETRY_INTERVAL, "consul-session-checks", run -> retry());
    }

    private CompletionStage<?> retry() {
        if (failure.getAndSet(null) != null) {
            review(KvLayout.BINDINGS);
        }
        return lastRound().thenCompose(any -> {
            Throwable cause = failure.get();
            return cause == null ? completedFuture(true) : CompletableFuture.<Boolean>failedFuture(cause);
        });
    }

    private void onEvents(List<RegistryEvent> events) {
        if (events.isEmpty()) {
            review(KvLayout.BINDINGS);
        }
        for (RegistryEvent event : events) {
            if (isFailure(event)) {
                review(KvLayout.bindingsOf(event.instance().instance().key()));
            }
        }
    }

    private static boolean isFailure(RegistryEvent event) {
        RegisteredInstance before = event.before();
        return event.kind() == RegistryEvent.Kind.LEFT
                || (before != null && !soundChecks(event.instance()).containsAll(soundChecks(before)));
    }

    private static Set<String> soundChecks(RegisteredInstance record) {
        return CatalogChecks.forSessions(record.instance()).stream()
                .filter(check -> check.status() != CheckStatus.CRITICAL)
                .map(Check::id)
                .collect(Collectors.toSet());
    }

    /** Completes when the changes that this member's registry has so far have ended their sessions. Never fails. */
    CompletionStage<?> settled() {
        return registry.awaitListeners().thenCompose(any -> CallerExecutor.resume(lastRound()));
    }

    private synchronized CompletionStage<?> lastRound() {
        return lastRound;
    }

    private synchronized void review(String prefix) {
        if (suspects.isEmpty()) {
            lastRound = lastRound.thenComposeAsync(any -> runRound(), worker::execute);
        }
        if (prefix.equals(KvLayout.BINDINGS) || suspects.size() == MAX_PREFIXES) {
            suspects.clear();
            suspects.add(KvLayout.BINDINGS);
        } else if (!suspects.contains(KvLayout.BINDINGS)) {
            suspects.add(prefix);
        }
    }

    private synchronized List<String> takeSuspects() {
        List<String> taken = List.copyOf(suspects);
        suspects.clear();
        return taken;
    }

    private CompletionStage<Boolean> runRound() {
        List<String> prefixes = takeSuspects();
        // Most clusters have no such sessions, and one read then replaces one for each instance that has left.
        CompletionStage<Boolean> done = ServerReads.localLong(replica, SessionInvalidator::hasBindings)
                .thenCompose(hasBindings -> destroyFailed(hasBindings ? prefixes : List.of()));
        return done.exceptionally(cause -> {
            failure.set(cause);
            return false;
        });
    }

    private static boolean hasBindings(KvStore store) {
        return new RangeCursor(
                                store,
                                StoreOps.prefix(KvLayout.BINDINGS)
                                        .setKeysOnly(true)
                                        .setLimit(1),
                                0)
                        .peek()
                != null;
    }

    private CompletionStage<Boolean> destroyFailed(List<String> prefixes) {
        CompletionStage<Boolean> done = completedFuture(true);
        for (String prefix : prefixes) {
            done = done.thenCompose(
                    any -> sessions.destroyAll(StoreOps.prefix(prefix), Freshness.LOCAL, this::selector));
        }
        return done;
    }

    /** The registry is read after the sessions, so that it is not older than any of them. */
    private CompletionStage<List<ConsulSession>> selector(List<ConsulSession> candidates) {
        return registry.currentSnapshot(Caller.SERVER, InstanceKey.all(), Freshness.LOCAL)
                .thenApply(now -> candidates.stream()
                        .filter(session -> hasFailed(session, now.snapshot()))
                        .toList());
    }

    private static boolean hasFailed(ConsulSession session, RegistrySnapshot snapshot) {
        return session.bindings().stream().anyMatch(binding -> {
            RegisteredInstance record = snapshot.find(binding.key());
            return record == null || record.createRevision() > session.revision() || !binding.isMetBy(record);
        });
    }

    /** Ends the sessions of a node that a client has deregistered. It may have had no record whose removal would. */
    CompletionStage<Boolean> endSessionsOf(Caller caller, String node) {
        if (!replica.rights(caller).mayWrite(InstanceKey.ofNodes(node, false))) {
            return completedFuture(false);
        }
        return sessions.destroyAll(
                StoreOps.prefix(KvLayout.SESSIONS),
                Freshness.LINEARIZABLE,
                candidates -> completedFuture(candidates.stream()
                        .filter(session -> session.node().equalsIgnoreCase(node))
                        .toList()));
    }
}
