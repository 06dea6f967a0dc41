package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Condition;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.TimedCheck;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The base class of workloads whose instances stay registered while their client is connected. Such clients reconnect
 * and register again by themselves, so the registry may be out of date for a while, but must eventually list exactly
 * the registered instances.
 */
abstract class ConnectionBoundWorkload implements Workload {
    /**
     * How long the registry may disagree with a client. It exceeds a fault, a reconnect and a session expiry together.
     */
    private static final Duration MAX_DELAY = Duration.ofSeconds(90);

    /**
     * How long the instance of a broken connection may remain within one Raft term. Each new leader may restart its TTL
     * of 30 s.
     */
    private static final Duration MAX_EXPIRY = Duration.ofSeconds(35);

    /** The time in which the clients register and remove their first instances. */
    private static final Duration TIME_TO_REGISTER = Duration.ofSeconds(25);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int INSTANCES_PER_CONNECTION = 5;
    private static final int LOOKUPS_PER_INSTANCE = 30;

    private final String service;
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong listings = new AtomicLong();
    private final AtomicLong removals = new AtomicLong();
    private final Queue<String> anomalies = new ConcurrentLinkedQueue<>();

    /**
     * A client connection that registers at most one instance at a time. Its requests run in order and are safe to
     * retry.
     */
    interface Connection {
        CompletableFuture<Boolean> register(String host);

        CompletableFuture<Boolean> deregister(String host);

        /** Whether the server has ended the session, which removes its instance. */
        boolean isExpired();

        void close() throws Exception;
    }

    ConnectionBoundWorkload(String service) {
        this.service = service;
    }

    abstract Connection connect(ClientSession session) throws Exception;

    @Override
    public void runClient(ClientSession assigned) throws Exception {
        ClientSession session = assigned.withFailover();
        while (session.isRunning()) {
            Connection connection = connect(session);
            String host = newUniqueHostName();
            try {
                for (int i = 1; i < INSTANCES_PER_CONNECTION && registerAndVerify(session, connection, host); i++) {
                    String held = host;
                    if (!retryUntilSuccess(session, connection, "deregister", () -> connection.deregister(held))) {
                        break;
                    }
                    awaitListedOrUnlisted(session, connection, host, false);
                    host = newUniqueHostName();
                }
                var unused = registerAndVerify(session, connection, host);
            } finally {
                connection.close();
            }
            awaitListedOrUnlisted(session, connection, host, false);
        }
    }

    /** Returns a unique host name. It need not resolve, because the server does not probe ephemeral instances. */
    private String newUniqueHostName() {
        return "i" + ids.incrementAndGet() + ".invalid";
    }

    /** Registers an instance and looks it up for a while. Returns false if the session or the experiment has ended. */
    private boolean registerAndVerify(ClientSession session, Connection connection, String host)
            throws IOException, InterruptedException {
        if (!retryUntilSuccess(session, connection, "register", () -> connection.register(host))) {
            return false;
        }
        for (int i = 0; i < LOOKUPS_PER_INSTANCE; i++) {
            awaitListedOrUnlisted(session, connection, host, true);
        }
        return true;
    }

    private static boolean retryUntilSuccess(
            ClientSession session, Connection connection, String name, Supplier<CompletableFuture<Boolean>> request)
            throws IOException, InterruptedException {
        while (!connection.isExpired() && session.isRunning()) {
            if (session.callAndRecord(Map.of("f", name), request, done -> Map.of())
                    .isPresent()) {
                return true;
            }
            var unused = session.isRunningAfter(RETRY_PAUSE);
        }
        return false;
    }

    private void awaitListedOrUnlisted(
            ClientSession session, Connection connection, String host, boolean shouldBeListed)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long term = 0;
        long termStartNanos = startNanos;
        boolean wasMissing = false;
        // The client of a missing instance stays connected after the end of the run, until it has a result.
        while ((session.isRunning() || wasMissing) && !(shouldBeListed && connection.isExpired())) {
            if (!session.isRunning()) {
                Thread.sleep(Condition.POLL_MILLIS);
            }
            boolean isLate = System.nanoTime() - startNanos > MAX_DELAY.toNanos();
            Optional<Boolean> isListed =
                    fetchServiceInstances(session).map(instances -> instances.contains('"' + host + '"'));
            if (isListed.isPresent() && isListed.get() == shouldBeListed) {
                (shouldBeListed ? listings : removals).incrementAndGet();
                return;
            }
            wasMissing = shouldBeListed && !isLate && (wasMissing || isListed.isPresent());
            if (!shouldBeListed && System.nanoTime() - startNanos > MAX_EXPIRY.toNanos()) {
                HttpCalls.endSelfPreservation(session);
            }
            if (isListed.isPresent() && isLate && shouldBeListed) {
                anomalies.add(host + " is missing although its client is connected");
                return;
            } else if (isListed.isPresent() && isLate) {
                long current =
                        session.assignedMember().fetchStatus().path("raftTerm").asLong();
                if (current != term || current == 0) {
                    term = current;
                    termStartNanos = System.nanoTime();
                } else if (System.nanoTime() - termStartNanos > MAX_EXPIRY.toNanos()) {
                    anomalies.add(host + " was not removed");
                    return;
                }
            }
        }
    }

    private Optional<String> fetchServiceInstances(ClientSession session) throws IOException, InterruptedException {
        return session.callAndRecord(
                Map.of("f", "lookup"),
                () -> HttpCalls.send(session, "GET", "/registry/v1/services/" + service + "?consistent", "")
                        .thenApply(response -> HttpCalls.isFound(response) ? response.body() : ""),
                any -> Map.of());
    }

    @Override
    public void readFinalState(ClientSession session) throws Exception {
        Condition isEmpty = () -> {
            HttpCalls.endSelfPreservation(session);
            return fetchServiceInstances(session)
                    .filter(body -> !body.contains(".invalid"))
                    .isPresent();
        };
        if (!isEmpty.awaitTrue(MAX_DELAY)) {
            anomalies.add("an instance remains after all clients have closed");
        }
    }

    @Override
    public String checkedPropertyName() {
        return "the registry lists exactly the connected instances";
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) {
        return anomalies.isEmpty()
                ? new Verdict.Linearizable(ids.intValue())
                : new Verdict.NotLinearizable(String.join("; ", anomalies));
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("register", "deregister", "lookup");
    }

    @Override
    public List<TimedCheck> timedChecks() {
        return List.of(new TimedCheck(
                "instances are listed and removed in time during the run",
                MAX_DELAY.plus(MAX_EXPIRY).plus(TIME_TO_REGISTER)));
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        return new TreeMap<>(Map.of("lookups of a connected instance", listings.get(), "removals", removals.get()));
    }
}
