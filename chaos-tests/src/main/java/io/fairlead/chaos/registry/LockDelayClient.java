package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import java.util.function.Consumer;

/** Lets a session expire while it holds a Consul lock, and checks that a successor waits for the whole lock delay. */
final class LockDelayClient {
    private static final String LOCK = "/v1/kv/delayed";
    private static final int DELAY_SECONDS = 6;
    private static final long POLL_INTERVAL = 400 * MILLIS;

    /** A little less than the lifetime of the session, which is twice its TTL. */
    private static final long FIRST_POLL = 18 * SECONDS;

    private final ClientContext clients;
    private final RunContext run;
    private long lastSeenHeld;

    LockDelayClient(ClientContext clients) {
        this.clients = clients;
        run = clients.run();
    }

    void start() {
        createSession(
                "{}",
                successor -> createSession(
                        "{'TTL':'10s','LockDelay':'" + DELAY_SECONDS + "s'}",
                        holder -> clients.calls().send(acquireRequest(holder), response -> {
                            if (response.isOk()) {
                                lastSeenHeld = response.sentAt();
                                run.schedule(FIRST_POLL, () -> awaitRelease(successor));
                            }
                        })));
    }

    private void createSession(String body, Consumer<String> then) {
        clients.calls().send(new Request("PUT", "/v1/session/create", body), response -> {
            if (response.isOk()) {
                then.accept(response.json().path("ID").asText());
            }
        });
    }

    private static Request acquireRequest(String session) {
        return new Request("PUT", LOCK + "?acquire=" + session);
    }

    private void awaitRelease(String successor) {
        clients.calls().send(new Request("GET", LOCK + "?consistent"), response -> {
            if (response.isOk()
                    && response.json().path(0).path("Session").asText().isEmpty()) {
                acquire(successor);
                return;
            }
            lastSeenHeld = response.isOk() ? response.sentAt() : lastSeenHeld;
            run.schedule(POLL_INTERVAL, () -> awaitRelease(successor));
        });
    }

    private void acquire(String successor) {
        clients.calls().send(acquireRequest(successor), response -> {
            if (!response.isOk() || !response.json().asBoolean()) {
                run.schedule(POLL_INTERVAL, () -> acquire(successor));
            } else if (run.now() < lastSeenHeld + run.minDurationWithClockDrift(DELAY_SECONDS * SECONDS)) {
                run.reportViolation(
                        Rule.R13, "a lock was acquired that was still held at " + RunContext.formatTime(lastSeenHeld));
            }
        });
    }
}
