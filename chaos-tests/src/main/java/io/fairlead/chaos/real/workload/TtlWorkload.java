package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.TimedCheck;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The base class of workloads for leases and registrations with a TTL. Clients create, renew, revoke or abandon them,
 * and query whether they exist.
 */
abstract class TtlWorkload implements Workload {
    static final int TTL_SECONDS = 3;

    private static final long SECOND = 1_000_000_000;

    /** The number of additional TTLs for which a lease may survive, however often the leader changes. */
    private static final long GRACE_LIFETIMES = 20;

    /** How long a lease may outlive its TTL after all faults are healed. */
    private static final long FINAL_GRACE_SECONDS = 60;

    /** The time in which the clients abandon their first leases. */
    private static final Duration TIME_TO_ABANDON = Duration.ofSeconds(15);

    private static final Duration FINAL_POLL_INTERVAL = Duration.ofMillis(200);
    private static final int LEASES_PER_CLIENT = 5;
    private static final int ID_STRIDE = 1_000;

    private final Set<Long> createdIds = ConcurrentHashMap.newKeySet();
    private final Set<Long> lateIds = ConcurrentHashMap.newKeySet();

    /** The IDs that were neither revoked nor found to have expired. */
    private final Set<Long> expiringIds = ConcurrentHashMap.newKeySet();

    private final AtomicLong expiries = new AtomicLong();

    private record Abandoned(long id, ExpiryDeadline deadline) {}

    /** Returns how long a lease or instance exists without a renewal. */
    long lifetimeSeconds() {
        return TTL_SECONDS;
    }

    /** Creates a new lease or instance. */
    abstract CompletableFuture<?> createWithTtl(ClientSession session, long id);

    /** Renews a lease or instance, and returns whether it still existed. */
    abstract CompletableFuture<Boolean> renew(ClientSession session, long id);

    abstract CompletableFuture<?> revoke(ClientSession session, long id);

    /** Checks with a linearizable read whether a lease or instance exists. */
    abstract CompletableFuture<Boolean> isAlive(ClientSession session, long id);

    /** Ends self-preservation, which abandoned instances start and which would keep them for 10 minutes. */
    void endSelfPreservation(ClientSession session) {
        HttpCalls.endSelfPreservation(session);
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        ClientSession lookups = session.withFailover();
        ClientSession expiryChecks = lookups.withoutPacing();
        List<Long> known = new ArrayList<>();
        long newest = session.clientIndex() + 1L;
        Queue<Abandoned> abandoned = new ArrayDeque<>();
        long nextCheck = System.nanoTime();
        while (session.isRunning()) {
            if (System.nanoTime() - nextCheck > 0) {
                checkExpiry(expiryChecks, abandoned);
                nextCheck = System.nanoTime() + SECOND / 2;
            }
            if (known.size() < LEASES_PER_CLIENT) {
                newest += ID_STRIDE;
                long id = newest;
                session.callAndRecord(grantHistoryFields(id), () -> createWithTtl(session, id), done -> Map.of())
                        .ifPresent(done -> expiringIds.add(id));
                known.add(id);
                createdIds.add(id);
                continue;
            }
            int index = session.random().nextInt(known.size());
            long id = known.get(index);
            switch (session.random().nextInt(20)) {
                case 0 -> {
                    expiringIds.remove(id);
                    session.callAndRecord(
                            requestHistoryFields("revoke", id), () -> revoke(session, id), done -> Map.of());
                    known.remove(index);
                }
                case 1 ->
                    abandoned.add(new Abandoned(
                            known.remove(index),
                            new ExpiryDeadline(Duration.ofSeconds(lifetimeSeconds()), System.nanoTime())));
                case 2, 3, 4, 5 ->
                    session.callAndRecord(
                            requestHistoryFields("renew", id), () -> renew(session, id), done -> Map.of("done", done));
                default -> lookUp(lookups, id);
            }
        }
    }

    /** Returns whether a lease or instance exists, or empty if the call fails. */
    private Optional<Boolean> lookUp(ClientSession session, long id) throws IOException, InterruptedException {
        Optional<Boolean> alive = session.callAndRecord(
                requestHistoryFields("get", id), () -> isAlive(session, id), found -> Map.of("alive", found));
        if (!alive.orElse(true) && expiringIds.remove(id)) {
            expiries.incrementAndGet();
        }
        return alive;
    }

    /** Drops the oldest abandoned leases that have expired, and checks the deadline of the first one that has not. */
    private void checkExpiry(ClientSession session, Queue<Abandoned> abandoned)
            throws IOException, InterruptedException {
        while (!abandoned.isEmpty()) {
            Optional<Boolean> alive = lookUp(session, abandoned.element().id);
            if (alive.isEmpty()) {
                return;
            }
            if (alive.get()) {
                break;
            }
            abandoned.remove();
        }
        Abandoned oldest = abandoned.peek();
        if (oldest == null) {
            return;
        }
        long now = System.nanoTime();
        long term = session.assignedMember().fetchStatus().path("raftTerm").asLong();
        abandoned.forEach(each -> each.deadline.onFound(term, now));
        if (oldest.deadline.isMissed()) {
            lateIds.add(abandoned.remove().id);
        } else if (oldest.deadline.isOverdue(now)) {
            endSelfPreservation(session);
        }
    }

    /** Waits until all leases or instances have expired. */
    @Override
    public void readFinalState(ClientSession session) throws Exception {
        long deadline = System.nanoTime() + (lifetimeSeconds() + FINAL_GRACE_SECONDS) * SECOND;
        boolean isOver = false;
        while (!createdIds.isEmpty() && !isOver) {
            isOver = System.nanoTime() > deadline;
            endSelfPreservation(session);
            for (long id : List.copyOf(createdIds)) {
                if (!lookUp(session, id).orElse(true)) {
                    createdIds.remove(id);
                }
            }
            Thread.sleep(FINAL_POLL_INTERVAL.toMillis());
        }
        lateIds.addAll(createdIds);
    }

    private static Map<String, ?> requestHistoryFields(String function, long id) {
        return Map.of("f", function, "lease", id);
    }

    private Map<String, ?> grantHistoryFields(long id) {
        long lifetimeNanos = lifetimeSeconds() * SECOND;
        long promisedNanos = lifetimeNanos * 9 / 10; // A leader's clock may run 10% too fast.
        return Map.of("f", "grant", "lease", id, "ttl", promisedNanos, "grace", GRACE_LIFETIMES * lifetimeNanos);
    }

    @Override
    public String checkedPropertyName() {
        return "TTLs expire neither early nor late";
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) throws IOException {
        return lateIds.isEmpty()
                ? recorder.checkHistory(HistoryModel.LEASES)
                : new Verdict.NotLinearizable("these IDs did not expire in time: " + lateIds);
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("grant", "renew", "revoke", "get");
    }

    /** The final state shows a lease that never expires in a run of any length, but not one that is only late. */
    @Override
    public List<TimedCheck> timedChecks() {
        Duration deadline = ExpiryDeadline.SLACK.plusSeconds(lifetimeSeconds());
        return List.of(new TimedCheck("abandoned TTLs expire during the run", deadline.plus(TIME_TO_ABANDON)));
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = Workload.super.judgedCases(recorder);
        cases.put("expiries", expiries.get());
        return cases;
    }
}
