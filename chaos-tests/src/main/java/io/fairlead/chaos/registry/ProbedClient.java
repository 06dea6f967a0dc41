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
 * An instance that the members probe, and that fails and recovers. It may be marked unhealthy only if its first probe
 * or enough consecutive probes fail. It may be removed only after probes have failed for {@code leaveAfterSeconds}. In
 * both cases a single process must have seen the failures.
 */
final class ProbedClient implements Fleet.Checker {
    /** How long a probe takes at most. */
    static final long TIMEOUT = SECONDS;

    /** The time until other members take over the probes of a failed member, whose lease must expire first. */
    private static final long TAKEOVER = 4 * SECONDS;

    private static final int INTERVAL_SECONDS = 1;

    private final Clients clients;
    private final Run run;
    private final Randomness random;
    private final Api.Identity who;
    private final int failures;
    private final int leaveAfterSeconds;

    /** The probe failures that each process has seen since the instance last became healthy. */
    private final Map<String, Evidence> evidence = new HashMap<>();

    private boolean works = true;
    private long changedAt;
    private long registeredAt;

    /**
     * The current streak of failed probes, and the longest streak so far. The longest is kept because a status change
     * may be committed after a later probe.
     */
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

    /**
     * Returns whether status changes must be justified by probes. That holds only from feature level 2, where they
     * carry the leader's term.
     */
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
