package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The base class of workloads for leases and registrations with a TTL. Clients create, renew, revoke or abandon them,
 * and query whether they exist.
 */
abstract class Lifetimes implements Workload {
    static final int TTL_SECONDS = 3;

    private static final long SECOND = 1_000_000_000;

    /**
     * The number of additional TTLs for which a lease may survive during faults, because each new leader may restart
     * its TTL.
     */
    private static final long GRACE_LIFETIMES = 20;

    /** How long a lease may outlive its TTL after all faults are healed. */
    private static final long FINAL_GRACE_SECONDS = 60;

    private static final int OF_A_CLIENT = 5;
    private static final int CLIENTS = 1_000;

    private final Set<Long> all = ConcurrentHashMap.newKeySet();
    private boolean haveAllEnded = true;

    /** Returns how long a lease or instance exists without a renewal. */
    long lifetimeSeconds() {
        return TTL_SECONDS;
    }

    /** Creates a new lease or instance. */
    abstract CompletableFuture<?> begin(Session session, long id);

    /** Renews a lease or instance, and returns whether it still existed. */
    abstract CompletableFuture<Boolean> renew(Session session, long id);

    abstract CompletableFuture<?> end(Session session, long id);

    /** Checks with a linearizable read whether a lease or instance exists. */
    abstract CompletableFuture<Boolean> isAlive(Session session, long id);

    @Override
    public void work(Session session) throws Exception {
        List<Long> known = new ArrayList<>();
        long newest = session.number() + 1L;
        while (session.goesOn()) {
            if (known.size() < OF_A_CLIENT) {
                newest += CLIENTS;
                long id = newest;
                session.call(granted(id), () -> begin(session, id), done -> Map.of());
                known.add(id);
                all.add(id);
                continue;
            }
            int place = session.random().nextInt(known.size());
            long id = known.get(place);
            switch (session.random().nextInt(20)) {
                case 0 -> {
                    session.call(asked("revoke", id), () -> end(session, id), done -> Map.of());
                    known.remove(place);
                }
                case 1 -> known.remove(place); // Abandon the lease, so that it expires.
                case 2, 3, 4, 5 ->
                    session.call(asked("renew", id), () -> renew(session, id), done -> Map.of("done", done));
                default -> session.call(asked("get", id), () -> isAlive(session, id), alive -> Map.of("alive", alive));
            }
        }
    }

    /**
     * Waits until all leases or instances have expired. Call it after the faults, when the clients have stopped
     * renewing.
     */
    final void seeThemEnd(Session session) throws Exception {
        long end = System.nanoTime() + (lifetimeSeconds() + FINAL_GRACE_SECONDS) * SECOND;
        boolean isOver = false;
        while (!all.isEmpty() && !isOver) {
            isOver = System.nanoTime() > end;
            for (long id : List.copyOf(all)) {
                Optional<Boolean> alive =
                        session.call(asked("get", id), () -> isAlive(session, id), answer -> Map.of("alive", answer));
                if (alive.isPresent() && !alive.get()) {
                    all.remove(id);
                }
            }
        }
        haveAllEnded = all.isEmpty();
    }

    private static Map<String, ?> asked(String function, long id) {
        return Map.of("f", function, "lease", id);
    }

    private Map<String, ?> granted(long id) {
        long lifetimeNanos = lifetimeSeconds() * SECOND;
        long promisedNanos = lifetimeNanos * 9 / 10; // A leader's clock may run 10% too fast.
        return Map.of("f", "grant", "lease", id, "ttl", promisedNanos, "grace", GRACE_LIFETIMES * lifetimeNanos);
    }

    @Override
    public String checkName() {
        return "TTLs expire neither early nor late";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return haveAllEnded
                ? journal.judge(HistoryModel.LEASES)
                : new Verdict.NotLinearizable("these IDs did not expire after the faults: " + all);
    }
}
