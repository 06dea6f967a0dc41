package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.MILLIS;
import static io.fairlead.chaos.registry.Run.SECONDS;
import static io.fairlead.chaos.registry.Run.time;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.server.service.registry.Instance;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance that the members probe, and that fails and recovers. It is marked unhealthy only after its first probe or enough failed
 * probes in a row, and removed only after they have failed for {@code leaveAfterSeconds}, both as seen by one process.
 */
final class ProbedClient implements Fleet.Checker {
    /** How long a probe takes at most. */
    static final long TIMEOUT = SECONDS;

    /** The share of a member that has failed moves when its lease has expired. */
    private static final long TAKEOVER = 4 * SECONDS;

    private static final int INTERVAL_SECONDS = 1;

    private final Clients clients;
    private final Run run;
    private final Randomness random;
    private final Api.Identity who;
    private final int failures;
    private final int leaveAfterSeconds;

    /** What each process has seen since the record last became healthy. */
    private final Map<String, Evidence> evidence = new HashMap<>();

    private boolean works = true;
    private long changedAt;
    private long registeredAt;

    /** The present series of failed probes, and the longest ones so far: a verdict may be committed after a later probe. */
    private static final class Evidence {
        private int failed;
        private long failingSince;
        private int mostFailed;
        private long longestFailing;
    }

    ProbedClient(Clients clients, int number) {
        this.clients = clients;
        run = clients.run();
        who = Api.NATIVE.identity("probed" + number, 0, "10.0.2." + number, 80);
        random = run.random(who.id());
        failures = random.between(1, 2);
        leaveAfterSeconds = random.between(2, 4);
    }

    void start() {
        clients.fleet().addProbed(who.id(), this);
        register();
        run.step(random.between(2, 8) * SECONDS, this::toggle);
    }

    private void toggle() {
        works = !works;
        changedAt = run.now();
        if (works && clients.fleet().record(who.id()) == null) {
            register();
        }
        run.step(random.between(500, works ? 6_000 : 10_000) * MILLIS, this::toggle);
    }

    private void register() {
        String body = ("{'host':'%s','port':%s,'ttlSeconds':0,'check':{'kind':'tcp','intervalSeconds':%s,"
                        + "'timeoutSeconds':1,'failures':%s,'leaveAfterSeconds':%s}}")
                .formatted(who.host(), who.port(), INTERVAL_SECONDS, failures, leaveAfterSeconds);
        clients.calls().send(new Request("PUT", who.nativePath(), body), response -> {
            if (!response.isOk()) {
                run.step(500 * MILLIS, this::register);
            }
        });
    }

    /** Returns whether the probe succeeds. */
    boolean onProbe(String process) {
        Evidence seen = evidence.computeIfAbsent(process, any -> new Evidence());
        if (works) {
            seen.failed = 0;
            return true;
        }
        if (seen.failed++ == 0) {
            seen.failingSince = run.now();
        }
        seen.mostFailed = Math.max(seen.mostFailed, seen.failed);
        seen.longestFailing = Math.max(seen.longestFailing, run.now() - seen.failingSince);
        return false;
    }

    @Override
    public void onCommitted(@Nullable Instance before, @Nullable Instance after, long term) {
        long longestFailing = evidence.values().stream()
                .mapToLong(seen -> seen.longestFailing)
                .max()
                .orElse(0);
        int mostFailed = evidence.values().stream()
                .mapToInt(seen -> seen.mostFailed)
                .max()
                .orElse(0);
        if (before == null) {
            registeredAt = run.now();
            evidence.clear();
        } else if (after == null) {
            if (isStrict() && longestFailing < run.atLeast(leaveAfterSeconds * SECONDS)) {
                violated("was removed in term " + term + ", after one process saw it fail for " + time(longestFailing));
            }
        } else if (before.healthy() && !after.healthy()) {
            if (isStrict() && mostFailed < (before.checks().get(0).output().isEmpty() ? 1 : failures)) {
                violated("was marked in term " + term + ", after one process saw " + mostFailed + " failed probes");
            }
        } else if (!before.healthy() && after.healthy()) {
            for (Evidence seen : evidence.values()) {
                seen.mostFailed = seen.failed;
                seen.longestFailing = 0;
            }
        }
    }

    /** Below feature level 2 a verdict does not name its term. */
    private boolean isStrict() {
        return run.hasAtomicWritesSince(
                run.now() - 2 * run.cluster().config().requestTimeout().toNanos());
    }

    private void violated(String what) {
        run.violated(
                Rule.R4, who.id() + " " + what + "; it " + (works ? "works" : "fails") + " since " + time(changedAt));
    }

    @Override
    public void checkDeadlines() {
        long perProbe = INTERVAL_SECONDS * SECONDS + TIMEOUT;
        long timeout = works ? perProbe : (failures + 1) * perProbe + leaveAfterSeconds * SECONDS;
        if (awaitsDetection()
                && run.now() > clients.stability().deadline(Math.max(changedAt, registeredAt), timeout + TAKEOVER)) {
            violated(works ? "is still unhealthy" : "is still registered");
        }
    }

    @Override
    public boolean awaitsDetection() {
        Instance record = clients.fleet().record(who.id());
        return record != null && !(works && record.healthy());
    }
}
