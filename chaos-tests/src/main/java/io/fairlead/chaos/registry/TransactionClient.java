package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.sim.Randomness;

/** Sends pairs of mutually exclusive Consul transactions, and writes that a lagging member could mistake for no-ops. */
final class TransactionClient {
    private final ClientContext clients;
    private final RunContext run;
    private final Randomness random;
    private int rounds;
    private int register;

    TransactionClient(ClientContext clients) {
        this.clients = clients;
        run = clients.run();
        random = run.newRandomStream("transactions");
    }

    static Request transactionRequest(String... steps) {
        return new Request("PUT", "/v1/txn", "[" + String.join(",", steps) + "]");
    }

    /** Returns the JSON of one transaction operation. Each additional field must be preceded by a comma. */
    static String operationJson(String verb, String key, String extraFields) {
        return "{'KV':{'Verb':'" + verb + "','Key':'" + key + "'" + extraFields + "}}";
    }

    void start() {
        run.scheduleUnlessStopped(random.exponential(2.0 * SECONDS), this::sendConflictingPair);
        run.scheduleUnlessStopped(random.exponential(1.0 * SECONDS), this::writeAndReadBack);
    }

    private void sendConflictingPair() {
        int round = ++rounds;
        int[] succeeded = {0};
        for (int side = 0; side < 2; side++) {
            Request request = transactionRequest(
                    operationJson("check-not-exists", "race/" + round + "/" + side, ""),
                    operationJson("set", "race/" + round + "/" + (1 - side), ""));
            run.schedule(
                    random.below(2 * MILLIS),
                    () -> clients.calls().send(request, response -> {
                        if (response.isOk() && ++succeeded[0] == 2) {
                            run.reportViolation(
                                    Rule.R8, "both exclusive transactions of round " + round + " have succeeded");
                        }
                    }));
        }
        run.scheduleUnlessStopped(SECONDS, () -> checkAtMostOneKeyWritten(round));
        run.scheduleUnlessStopped(random.exponential(2.0 * SECONDS), this::sendConflictingPair);
    }

    /** Checks that at most one of two mutually exclusive transactions has written, whatever their responses were. */
    private void checkAtMostOneKeyWritten(int round) {
        clients.calls().send(new Request("GET", "/v1/kv/race/" + round + "/?keys&consistent"), response -> {
            if (response.isOk() && response.json().size() > 1) {
                run.reportViolation(Rule.R8, "both exclusive transactions have written: " + response);
            }
        });
    }

    /** Sets a key that has no other writer to one of two values, and checks that a read returns that value. */
    private void writeAndReadBack() {
        String key = "register/" + register;
        int value = random.between(1, 2);
        Request request = transactionRequest(
                operationJson("set", key, ",'Flags':" + value),
                operationJson("set", "counter", ",'Flags':" + ++rounds));
        clients.calls().send(request, written -> {
            if (!written.isOk()) {
                register++; // Switch to a new key, because the failed write may still take effect.
                scheduleNextWrite();
                return;
            }
            clients.calls().send(new Request("GET", "/v1/kv/" + key + "?consistent"), read -> {
                if (!read.isOutcomeUnknown()
                        && !(read.isOk() && read.json().path(0).path("Flags").asInt() == value)) {
                    run.reportViolation(
                            Rule.R8, "a write is lost: " + key + " was set to " + value + ", and reads " + read);
                }
                scheduleNextWrite();
            });
        });
    }

    private void scheduleNextWrite() {
        run.scheduleUnlessStopped(random.logUniform(20 * MILLIS, 4 * SECONDS), this::writeAndReadBack);
    }
}
