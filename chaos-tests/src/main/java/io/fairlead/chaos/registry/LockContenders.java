package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Clients that compete for one Consul lock. They release it, destroy their session while it acquires or hands over the lock, or die. A
 * client holds the lock from the acknowledgement until it sends a request that gives it up, while its session's TTL lasts.
 */
final class LockContenders {
    private static final String LOCK = "/v1/kv/lock";
    private static final int CONTENDERS = 3;
    private static final long TTL = 10 * SECONDS;

    /** As in Consul, a session lives for twice its TTL. */
    private static final long LIFETIME = 2 * TTL;

    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private final Map<String, Session> sessions = new HashMap<>();
    private final List<Session> holders = new ArrayList<>();

    private static final class Session {
        private final String id;
        private final boolean hasTtl;
        private long renewalSentAt;
        private long lastPossibleRenewal;
        private long heldSince;
        private long destroyedAt = Long.MAX_VALUE;

        Session(String id, boolean hasTtl) {
            this.id = id;
            this.hasTtl = hasTtl;
        }
    }

    LockContenders(ClientContext clients) {
        this.clients = clients;
        run = clients.run();
        random = run.newRandomStream("locks");
    }

    void start() {
        for (int i = 0; i < CONTENDERS; i++) {
            startContender();
        }
    }

    private void runAfterRandomDelay(Runnable next) {
        run.scheduleUnlessStopped(random.logUniform(100 * MILLIS, 3 * SECONDS), next);
    }

    private void startContender() {
        runAfterRandomDelay(() -> createSession(this::tryAcquireLock));
    }

    private void createSession(Consumer<Session> then) {
        boolean hasTtl = random.chance(0.6);
        String body = "{'LockDelay':'" + (random.chance(0.8) ? 0 : 1) + "s'" + (hasTtl ? ",'TTL':'10s'}" : "}");
        clients.calls().send(new Request("PUT", "/v1/session/create", body), response -> {
            if (!response.isOk()) {
                runAfterRandomDelay(() -> createSession(then));
                return;
            }
            Session session = new Session(response.json().path("ID").asText(), hasTtl);
            recordRenewal(session, response);
            sessions.put(session.id, session);
            then.accept(session);
        });
    }

    private void recordRenewal(Session session, Response response) {
        session.renewalSentAt = response.sentAt();
        session.lastPossibleRenewal = run.now();
    }

    private boolean isSessionWithinTtl(Session session) {
        return !session.hasTtl || run.now() < session.renewalSentAt + run.minDurationWithClockDrift(LIFETIME);
    }

    private void tryAcquireLock(Session session) {
        if (session.hasTtl && run.now() > session.renewalSentAt + TTL / 2) {
            renewSessionThenAcquire(session);
            return;
        }
        Request acquire = new Request("PUT", LOCK + "?acquire=" + session.id);
        if (random.chance(0.15)) {
            runConcurrently(
                    () -> clients.calls().send(acquire, any -> {}),
                    () -> destroySession(session, this::startContender));
            return;
        }
        clients.calls().send(acquire, response -> {
            if (!response.isOk()) {
                destroySession(session, this::startContender);
            } else if (response.json().asBoolean()) {
                onLockAcquired(session);
            } else {
                runAfterRandomDelay(() -> tryAcquireLock(session));
            }
        });
    }

    private void renewSessionThenAcquire(Session session) {
        session.lastPossibleRenewal = Long.MAX_VALUE / 2;
        clients.calls().send(new Request("PUT", "/v1/session/renew/" + session.id), response -> {
            if (response.isOk()) {
                recordRenewal(session, response);
                tryAcquireLock(session);
                return;
            }
            if (!response.isOutcomeUnknown() && isSessionWithinTtl(session)) {
                run.reportViolation(Rule.R1, "session " + session.id + " has ended before its TTL");
            }
            destroySession(session, this::startContender);
        });
    }

    /** Sends two requests within a few milliseconds, in either order. */
    private void runConcurrently(Runnable first, Runnable other) {
        run.schedule(random.below(4 * MILLIS), first);
        run.schedule(random.below(4 * MILLIS), other);
    }

    private void onLockAcquired(Session session) {
        holders.removeIf(holder -> !isSessionWithinTtl(holder));
        if (!holders.isEmpty() && isSessionWithinTtl(session)) {
            run.reportViolation(Rule.R6, session.id + " has acquired the lock that " + holders.get(0).id + " holds");
        }
        holders.add(session);
        session.heldSince = run.now();
        runAfterRandomDelay(() -> releaseLock(session));
    }

    private void releaseLock(Session session) {
        double choice = random.unit();
        if (choice < 0.03 && session.hasTtl) {
            startContender(); // The client crashes without releasing the lock, and restarts.
        } else if (choice < 0.5) {
            createSession(successor -> transferLock(session, successor));
        } else if (choice < 0.75) {
            holders.remove(session);
            destroySession(session, this::startContender);
        } else {
            holders.remove(session);
            clients.calls().send(new Request("PUT", LOCK + "?release=" + session.id), response -> {
                if (response.isOk()) {
                    runAfterRandomDelay(() -> tryAcquireLock(session));
                } else {
                    destroySession(session, this::startContender);
                }
            });
        }
    }

    private void transferLock(Session session, Session successor) {
        holders.remove(session);
        Request request = TransactionClient.transactionRequest(
                TransactionClient.operationJson("unlock", "lock", ",'Session':'" + session.id + "'"),
                TransactionClient.operationJson("lock", "lock", ",'Session':'" + successor.id + "'"));
        runConcurrently(
                () -> clients.calls().send(request, response -> {
                    if (response.isOk()) {
                        onLockAcquired(successor);
                    } else {
                        destroySession(successor, this::startContender);
                    }
                }),
                () -> destroySession(session, () -> {}));
    }

    private void destroySession(Session session, Runnable then) {
        clients.calls().send(new Request("PUT", "/v1/session/destroy/" + session.id), response -> {
            if (!response.isOk()) {
                runAfterRandomDelay(() -> destroySession(session, then));
                return;
            }
            session.destroyedAt = run.now();
            checkWriteIsFenced(session);
            readAndCheckLockHolder();
            then.run();
        });
    }

    private void checkWriteIsFenced(Session destroyed) {
        Request write = TransactionClient.transactionRequest(
                TransactionClient.operationJson("check-session", "lock", ",'Session':'" + destroyed.id + "'"),
                TransactionClient.operationJson("set", "guarded", ",'Flags':" + sessions.size()));
        clients.calls().send(write, response -> {
            if (response.isOk()) {
                run.reportViolation(
                        Rule.R8, "a write that checks the destroyed session " + destroyed.id + " has succeeded");
            }
        });
    }

    /** Reads the lock, and checks its holder against the responses that the clients have received. */
    void readAndCheckLockHolder() {
        clients.calls().send(new Request("GET", LOCK + "?consistent"), response -> {
            if (response.isOutcomeUnknown()) {
                return;
            }
            String shown =
                    response.isOk() ? response.json().path(0).path("Session").asText() : "";
            Session session = sessions.get(shown);
            if (session != null && response.sentAt() >= latestSessionEndTime(session)) {
                run.reportViolation(
                        Rule.R7,
                        "the lock is held by " + shown + ", which ended by "
                                + RunContext.formatTime(latestSessionEndTime(session)));
            }
            for (Session holder : holders) {
                if (holder != session && isSessionWithinTtl(holder) && holder.heldSince < response.sentAt()) {
                    run.reportViolation(Rule.R6, holder.id + " has lost the lock to '" + shown + "'");
                }
            }
        });
    }

    private long latestSessionEndTime(Session session) {
        return session.hasTtl
                ? Math.min(
                        session.destroyedAt,
                        clients.stability().failureDetectionDeadline(session.lastPossibleRenewal, LIFETIME))
                : session.destroyedAt;
    }
}
